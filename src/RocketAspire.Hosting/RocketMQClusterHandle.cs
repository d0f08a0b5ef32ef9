using System.Runtime.CompilerServices;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RocketAspire.Client;
using RocketAspire.Clusters.Waits;
using RocketAspire.Hosting.Messages;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Hosting.Survival;
using RocketAspire.Hosting.Workarounds;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Hosting;

/// <summary>
/// Controls a cluster of a running application from a test: holds outages, stops and starts nodes, and waits for messages. Get one with
/// <c>app.GetRocketMQ()</c>.
/// </summary>
public sealed class RocketMQClusterHandle
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly IServiceProvider _services;
    private readonly ClusterReadiness _readiness;

    internal RocketMQClusterHandle(IServiceProvider services, RocketMQClusterResource resource)
    {
        (_services, Resource, _readiness) = (services, resource, ClusterReadiness.Of(resource));
        Nodes = [.. resource.Nodes.Select(node => new RocketMQNodeHandle(this, node))];
        WaitTimeout = 2 * ClusterBuilder.Of(resource).ReadyLimit;
    }

    /// <summary>The cluster's Aspire resource.</summary>
    public RocketMQClusterResource Resource { get; }

    /// <summary>The name servers, followed by the brokers.</summary>
    public IReadOnlyList<RocketMQNodeHandle> Nodes { get; }

    /// <summary>
    /// How long each wait of this handle and its nodes may take before it throws a <see cref="TimeoutException"/>. The default is 1 minute
    /// for the embedded engine and 3 minutes for the others, or twice <c>--ready-seconds</c> if that is set.
    /// <see cref="Timeout.InfiniteTimeSpan"/> removes the limit. No wait expires while a debugger is attached to the test.
    /// </summary>
    public TimeSpan WaitTimeout { get; set; }

    /// <summary>Only a test's handle asks for a debugger. The dashboard's commands must end under one too.</summary>
    internal Func<bool> IsDebugged { get; init; } = static () => false;

    internal IReadOnlyList<string> Groups => [.. (Resource.Topology?.Brokers ?? []).Select(static b => b.BrokerName).Distinct()];

    /// <summary>Returns a name server or broker by its name.</summary>
    /// <param name="name">
    /// The node's name, such as <c>broker-a-s</c>. You can omit a prefix that is the name of the cluster's resource.
    /// </param>
    /// <exception cref="ArgumentException">The cluster has no such node.</exception>
    public RocketMQNodeHandle GetNode(string name)
    {
        var found = Nodes.FirstOrDefault(node => node.Name == name || node.Name == $"{Resource.Name}-{name}");
        if (found is not null) return found;
        var hint = Nodes.Count == 0 ? "it has none" : $"it has {string.Join(", ", Nodes)}";
        if (ClusterBuilder.Of(Resource).Problem is { } problem) hint = $"it can't start: {problem.Message}";
        throw new ArgumentException($"{Resource.Name} has no node '{name}'; {hint}", nameof(name));
    }

    /// <summary>Waits until all nodes, declared topics and declared consumer groups of the cluster are healthy.</summary>
    /// <exception cref="InvalidOperationException">The cluster can't start, or the application hasn't been started.</exception>
    /// <exception cref="TimeoutException">
    /// The cluster wasn't healthy within <see cref="WaitTimeout"/>. The message gives the reason.
    /// </exception>
    public Task WaitUntilHealthyAsync(CancellationToken cancellationToken = default) =>
        WaitAsync($"{Resource.Name} to be healthy", Resource.Nodes, IsHealthy, cancellationToken);

    /// <summary>
    /// Returns the broker that accepts a broker group's messages: its elected leader or its master. It waits for the cluster to start and
    /// for a running election to finish.
    /// </summary>
    /// <param name="group">The group's <c>brokerName</c>, such as <c>broker-a</c>.</param>
    /// <exception cref="ArgumentException">The cluster has no such group.</exception>
    /// <exception cref="InvalidOperationException">The cluster can't start, or the application hasn't been started.</exception>
    /// <exception cref="TimeoutException">The group had no leader within <see cref="WaitTimeout"/>.</exception>
    public Task<RocketMQNodeHandle> GetLeaderAsync(string group, CancellationToken cancellationToken = default) =>
        WaitForLeaderAsync(group, otherThan: null, cancellationToken);

    /// <summary>Waits until a broker is registered as the group's leader and has stored a message, and returns that broker.</summary>
    /// <param name="group">The group's <c>brokerName</c>, such as <c>broker-a</c>.</param>
    /// <param name="otherThan">A former leader to ignore, so that the call waits for a failover. By default any leader counts.</param>
    /// <exception cref="ArgumentException">The cluster has no such group, or <paramref name="otherThan"/> isn't in it.</exception>
    /// <exception cref="InvalidOperationException">
    /// <paramref name="otherThan"/> is the master of a master-slave group, which has no failover. It is also thrown if the cluster can't
    /// start or the application hasn't been started.
    /// </exception>
    /// <exception cref="TimeoutException">The group had no such leader within <see cref="WaitTimeout"/>.</exception>
    public async Task<RocketMQNodeHandle> WaitForLeaderAsync(
        string group, RocketMQNodeHandle? otherThan = null, CancellationToken cancellationToken = default)
    {
        ThrowIfBroken();
        var members = new GroupNodes(Resource, group).All;
        if (members.Count == 0)
            throw new ArgumentException($"{Resource.Name} has no group '{group}'; it has {string.Join(", ", Groups)}", nameof(group));
        if (otherThan is not null && !members.Contains(otherThan.Resource))
            throw new ArgumentException($"{otherThan} is no node of {group}", nameof(otherThan));
        if (otherThan is not null && otherThan.Resource.Broker!.IsMaster)
            throw new InvalidOperationException($"no slave replaces the master {otherThan}; dledger and controller elect a leader");

        // A fault before the first readiness would count as a failed start.
        if (!_readiness.WasAnnounced) await WaitUntilHealthyAsync(cancellationToken).ConfigureAwait(false);
        List<LiveMaster> leaders = [];
        var what = otherThan is null ? $"a leader of {group}" : $"a leader of {group} other than {otherThan}";
        await WaitAsync(what, members, () =>
        {
            // For a moment after a change, the former leader may not have been asked again.
            leaders = [.. _readiness.Masters.Where(master => master.Group == group)];
            return leaders is [var leader] && leader.Node != otherThan?.Name;
        }, cancellationToken).ConfigureAwait(false);
        return Nodes.First(node => node.Name == leaders[0].Node);
    }

    /// <summary>
    /// Places orders during rounds of faults, and asserts that each accepted order has exactly one effect and each other order at most
    /// one. The call waits for the cluster and its services, and leaves them running, also when it throws.
    /// </summary>
    /// <remarks>It kills brokers and services, replays messages, and replaces the stores of masters. It takes a minute or more.</remarks>
    /// <param name="place">
    /// Places the order with this id, and returns whether the service has accepted it. An exception or a timeout counts as not accepted.
    /// Ids are positive and never repeat on one AppHost. Several calls run at the same time.
    /// </param>
    /// <param name="countEffects">
    /// Returns how many effects the order has, such as its rows in the last service's database, and 0 for an unknown id. It is called
    /// for one id at a time, and only while the cluster and the services run.
    /// </param>
    /// <param name="options">Chooses rounds, spares services, and changes limits.</param>
    /// <returns>What the rounds have covered, and what didn't apply to this topology or these consumers.</returns>
    /// <exception cref="RocketMQFailoverException">An order was lost or doubled, or the services accepted none.</exception>
    /// <exception cref="InvalidOperationException">
    /// The cluster keeps its data, is an existing cluster, is in an outage or has no service; or a round that applies couldn't run.
    /// </exception>
    /// <exception cref="TimeoutException">The cluster isn't healthy before the first round, as with a node that is killed.</exception>
    /// <exception cref="ArgumentException">An option is out of range, or names a service that doesn't use the cluster.</exception>
    public Task<RocketMQFailoverReport> AssertSurvivesFailoverAsync(
        Func<int, CancellationToken, Task<bool>> place, Func<int, CancellationToken, Task<int>> countEffects,
        RocketMQFailoverOptions? options = null, CancellationToken cancellationToken = default) =>
        AssertSurvivesFailoverAsync(() => OrderCallbacks.NextNumberOf(_services), place, countEffects, options, cancellationToken);

    /// <summary>Runs the same rounds with ids of your own type, which then also appear in a failure.</summary>
    /// <typeparam name="TId">The type of an order's id, such as <see cref="Guid"/>.</typeparam>
    /// <param name="newId">Returns an id that no order has had, as <see cref="Guid.NewGuid"/> does.</param>
    /// <param name="place">Places the order with this id, and returns whether the service has accepted it.</param>
    /// <param name="countEffects">Returns how many effects the order has, and 0 for an unknown id.</param>
    /// <param name="options">Chooses rounds, spares services, and changes limits.</param>
    /// <exception cref="RocketMQFailoverException">An order was lost or doubled, or the services accepted none.</exception>
    /// <exception cref="InvalidOperationException">
    /// <paramref name="newId"/> returned null or an earlier id, or the call can't run for a reason of the other overload.
    /// </exception>
    public Task<RocketMQFailoverReport> AssertSurvivesFailoverAsync<TId>(
        Func<TId> newId, Func<TId, CancellationToken, Task<bool>> place, Func<TId, CancellationToken, Task<int>> countEffects,
        RocketMQFailoverOptions? options = null, CancellationToken cancellationToken = default)
        where TId : notnull
    {
        ArgumentNullException.ThrowIfNull(newId);
        ArgumentNullException.ThrowIfNull(place);
        ArgumentNullException.ThrowIfNull(countEffects);
        ThrowIfBroken();
        var callbacks = OrderCallbacks.Of(newId, place, countEffects);
        return SurvivalCheck.RunAsync(new(this, _services, options ?? new()), callbacks, cancellationToken);
    }

    /// <summary>Kills the master or leader of each broker group, so that sends fail until you end the outage.</summary>
    /// <inheritdoc cref="StartOutageAsync(string?, OutageKind, CancellationToken)"/>
    public Task<RocketMQOutage> StartOutageAsync(CancellationToken cancellationToken) =>
        StartOutageAsync(group: null, OutageKind.Kill, cancellationToken);

    /// <summary>
    /// Kills or silences a broker group's master or leader, and keeps the group without one until you end the outage. It pauses followers
    /// to hold the election back.
    /// </summary>
    /// <param name="group">The group's <c>brokerName</c>, such as <c>broker-a</c>. The default is all groups, so that sends fail.</param>
    /// <param name="kind">How the leader fails. By default it is killed.</param>
    /// <returns>The outage. Declare it with <c>await using</c>, so that it also ends when the test throws.</returns>
    /// <exception cref="ArgumentException">The cluster has no such group.</exception>
    /// <exception cref="InvalidOperationException">
    /// A group is already in an outage, the AppHost doesn't run the cluster's nodes, or a node's command failed.
    /// </exception>
    /// <exception cref="TimeoutException">A group had no leader within <see cref="WaitTimeout"/>.</exception>
    public Task<RocketMQOutage> StartOutageAsync(
        string? group = null, OutageKind kind = OutageKind.Kill, CancellationToken cancellationToken = default)
    {
        if (!Enum.IsDefined(kind)) throw new ArgumentOutOfRangeException(nameof(kind), kind, "use Kill or Silence");
        ThrowIfBroken();
        if (Resource.Existing is not null) throw new InvalidOperationException($"the AppHost doesn't run the nodes of {Resource.Name}");
        return RocketMQOutage.StartAsync(this, group is null ? Groups : [group], kind, HostTask.StoppingOf(_services), cancellationToken);
    }

    /// <summary>Returns all messages of a topic in the order in which they were stored, without consuming them.</summary>
    /// <exception cref="InvalidOperationException">The topic is unknown, or a broker group can't be read.</exception>
    public Task<IReadOnlyList<RocketMQReceivedMessage>> GetMessagesAsync(string topic, CancellationToken cancellationToken = default) =>
        AskAsync(waits => waits.Messages.GetAsync(Named(topic), cancellationToken), cancellationToken);

    /// <summary>
    /// Waits until a topic has at least <paramref name="count"/> messages. It returns all that running brokers have, in the order in which
    /// they were stored, and doesn't consume them. A failover can store a message twice, so prefer the overload with ids there.
    /// </summary>
    /// <param name="timeout">The default is <see cref="WaitTimeout"/>.</param>
    /// <exception cref="TimeoutException">Too few messages arrived in time. The exception describes groups, services and nodes.</exception>
    public Task<IReadOnlyList<RocketMQReceivedMessage>> WaitForMessagesAsync(
        string topic, int count = 1, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        AskAsync(waits => waits.Messages.WaitForAsync(Named(topic), count, timeout, cancellationToken), cancellationToken);

    /// <summary>Waits until a topic has a message for each id. It returns all that running brokers have, without consuming them.</summary>
    /// <param name="ids">The expected values, such as order numbers.</param>
    /// <param name="idOf">Reads that value from a message.</param>
    /// <param name="timeout">The default is <see cref="WaitTimeout"/>.</param>
    /// <exception cref="ArgumentException"><paramref name="ids"/> is empty.</exception>
    /// <exception cref="TimeoutException">Some ids had no message in time. The exception names them.</exception>
    public Task<IReadOnlyList<RocketMQReceivedMessage>> WaitForMessagesAsync<TId>(
        string topic, IEnumerable<TId> ids, Func<RocketMQReceivedMessage, TId> idOf, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        AskAsync(waits => waits.Messages.WaitForAsync(Named(topic), ids, idOf, timeout, cancellationToken), cancellationToken);

    /// <summary>Waits until a topic has a matching message, and returns the first one without consuming it.</summary>
    /// <param name="timeout">The default is <see cref="WaitTimeout"/>.</param>
    /// <exception cref="TimeoutException">No matching message arrived in time.</exception>
    public Task<RocketMQReceivedMessage> WaitForMessageAsync(
        string topic, Func<RocketMQReceivedMessage, bool> matches, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(matches);
        return AskAsync(waits => waits.Messages.WaitForAsync(Named(topic), matches, timeout, cancellationToken), cancellationToken);
    }

    /// <summary>Returns the messages in a consumer group's dead-letter queue, oldest first.</summary>
    /// <exception cref="InvalidOperationException">The group is unknown, or a broker group can't be read.</exception>
    public Task<IReadOnlyList<RocketMQReceivedMessage>> GetDeadLettersAsync(string group, CancellationToken cancellationToken = default) =>
        GetMessagesAsync(TopicNames.Dlq(Named(group)), cancellationToken);

    /// <summary>Waits until a consumer group has at least <paramref name="count"/> dead letters, and returns them.</summary>
    /// <param name="timeout">The default is <see cref="WaitTimeout"/>.</param>
    /// <exception cref="TimeoutException">Too few dead letters arrived in time.</exception>
    public Task<IReadOnlyList<RocketMQReceivedMessage>> WaitForDeadLettersAsync(
        string group, int count = 1, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        WaitForMessagesAsync(TopicNames.Dlq(Named(group)), count, timeout, cancellationToken);

    /// <summary>
    /// Gives a consumer group each of its dead letters again, once, as the console and the tool do. The letters keep their ids, and
    /// <see cref="GetDeadLettersAsync"/> still returns them.
    /// </summary>
    /// <returns>The number of letters that this call has resent.</returns>
    /// <exception cref="InvalidOperationException">
    /// The group is unknown or reads no retries, a broker group has no master or leader, or a letter can't be delivered any more.
    /// </exception>
    /// <exception cref="RocketMQException">A broker didn't acknowledge a letter. The next call continues with that one.</exception>
    public Task<int> ResendDeadLettersAsync(string group, CancellationToken cancellationToken = default) =>
        ResendDeadLettersAsync(group, toTopic: false, cancellationToken);

    /// <inheritdoc cref="ResendDeadLettersAsync(string, CancellationToken)"/>
    /// <param name="toTopic">Sends each letter to its topic, for a group that reads no retries. The other groups get it too.</param>
    public Task<int> ResendDeadLettersAsync(string group, bool toTopic, CancellationToken cancellationToken = default) =>
        AskAsync(waits => waits.ResendDeadLettersAsync(Named(group), toTopic, cancellationToken), cancellationToken);

    /// <summary>
    /// Waits until a topic has at least one message and a consumer group has finished all its messages, including retries. A dead letter
    /// counts as finished. The call doesn't wait for delayed messages that aren't due, or for messages in a service's outbox.
    /// </summary>
    /// <param name="timeout">The default is <see cref="WaitTimeout"/>.</param>
    /// <exception cref="InvalidOperationException">A broker keeps its retries in RocksDB, where no request shows them.</exception>
    /// <exception cref="TimeoutException">The group didn't finish in time. The exception describes group, services and nodes.</exception>
    public Task WaitUntilConsumedAsync(
        string topic, string group, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        UseAsync(waits => waits.Messages.UntilConsumedAsync(Named(topic), Named(group), timeout, cancellationToken), cancellationToken);

    /// <summary>
    /// Waits until a consumer group's offsets on each master and replica have reached the topic's present end. The group then keeps its
    /// place whichever node takes over, even if its consumers restart. Apache's slaves need up to a minute for that.
    /// </summary>
    /// <param name="timeout">The default is <see cref="WaitTimeout"/>.</param>
    /// <exception cref="TimeoutException">A broker lacks the offsets or doesn't answer. The exception names it.</exception>
    public Task WaitUntilOffsetsReplicatedAsync(
        string topic, string group, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        UseAsync(waits => waits.UntilOffsetsReplicatedAsync(Named(topic), Named(group), timeout, cancellationToken), cancellationToken);

    /// <summary>Shuts all nodes down gracefully, the brokers before the name servers. The nodes keep their data.</summary>
    /// <exception cref="InvalidOperationException">
    /// The cluster hasn't started, is an existing cluster that the AppHost doesn't run, or has a node whose stop command failed.
    /// </exception>
    /// <exception cref="TimeoutException">A node didn't exit within <see cref="WaitTimeout"/>.</exception>
    public async Task StopAsync(CancellationToken cancellationToken = default)
    {
        ThrowIfBroken();
        if (Resource.Existing is not null) throw new InvalidOperationException($"the AppHost doesn't run the nodes of {Resource.Name}");
        // Aspire would take the new state for a forced start.
        if (SnapshotOf(Resource)!.State?.Text == KnownResourceStates.Waiting)
            throw new InvalidOperationException($"{Resource.Name} still waits for another resource, so none of its nodes runs");
        await SetStateAsync(KnownResourceStates.Stopping).ConfigureAwait(false);
        try
        {
            await StopAllAsync(Nodes.Where(static node => !node.Resource.IsNameServer)).ConfigureAwait(false);
            await StopAllAsync(Nodes.Where(static node => node.Resource.IsNameServer)).ConfigureAwait(false);
        }
        catch
        {
            await SetStateAsync(KnownResourceStates.Running).ConfigureAwait(false);
            throw;
        }

        await Parts.FinishAsync(cancellationToken).ConfigureAwait(false);

        Task StopAllAsync(IEnumerable<RocketMQNodeHandle> nodes) => Task.WhenAll(nodes.Select(node => node.StopAsync(cancellationToken)));
    }

    /// <summary>Starts each node that isn't running, and waits until the cluster is healthy.</summary>
    /// <exception cref="InvalidOperationException">A node can't start, or the application hasn't been started.</exception>
    /// <exception cref="TimeoutException">The cluster wasn't healthy within <see cref="WaitTimeout"/>.</exception>
    public async Task StartAsync(CancellationToken cancellationToken = default)
    {
        ThrowIfBroken();
        // As for any resource, a start ends the cluster's own waits.
        await Notifications.PublishUpdateAsync(
            Resource, static s => s.State?.Text == KnownResourceStates.Waiting ? s with { State = KnownResourceStates.Starting } : s)
            .ConfigureAwait(false);
        await Task.WhenAll(Nodes.Select(node => node.StartAsync(cancellationToken))).ConfigureAwait(false);
        await WaitUntilHealthyAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Stops all nodes, starts them with their data, and waits until the cluster is healthy.</summary>
    /// <exception cref="InvalidOperationException">The cluster can't be stopped or started. The message gives the reason.</exception>
    /// <exception cref="TimeoutException">A step took longer than <see cref="WaitTimeout"/>.</exception>
    public async Task RestartAsync(CancellationToken cancellationToken = default)
    {
        await StopAsync(cancellationToken).ConfigureAwait(false);
        await StartAsync(cancellationToken).ConfigureAwait(false);
    }

    internal ClusterParts Parts => ClusterParts.Of(_services, Resource);

    internal ResourceCommandService Commands => _services.GetRequiredService<ResourceCommandService>();

    /// <summary>The node's state, with all that Aspire has reported so far.</summary>
    internal NodeState StateOf(IRocketMQNode node)
    {
        Parts.Feed.CatchUp(node);
        return node.State;
    }

    /// <summary>Returns when the condition holds and Aspire shows it.</summary>
    /// <param name="concerned">The nodes whose problems explain a timeout.</param>
    internal async Task WaitAsync(string what, IEnumerable<IRocketMQNode> concerned, Func<bool> isMet, CancellationToken cancellationToken)
    {
        var limit = new WaitLimit(WaitTimeout, IsDebugged);
        Parts.Feed.CatchUp();
        while (!isMet())
        {
            ThrowIfBroken();
            if (cancellationToken.IsCancellationRequested)
                throw new TaskCanceledException($"cancelled while waiting for {what}: {Reason()}", null, cancellationToken);
            if (limit.HasPassed())
                throw new TimeoutException(FormattableString.Invariant($"waited {WaitTimeout.TotalSeconds:0.#} s for {what}: {Reason()}"));
            await Task.Delay(Pause, CancellationToken.None).ConfigureAwait(false);
        }

        await Parts.ShowAsync(cancellationToken).ConfigureAwait(false);

        string Reason() => _readiness.ProblemsOf(concerned) ?? ProblemOfDeclarations() ?? "its nodes are well";
    }

    internal async Task UseAsync(Func<ClusterWaits, Task> use, CancellationToken cancellationToken)
    {
        var waits = await OpenAsync(cancellationToken).ConfigureAwait(false);
        await using (waits.ConfigureAwait(false)) await use(waits).ConfigureAwait(false);
    }

    /// <summary>Connects to the cluster for one call, once the cluster has started.</summary>
    internal async Task<ClusterWaits> OpenAsync(CancellationToken cancellationToken)
    {
        ThrowIfBroken();
        if (!_readiness.WasAnnounced)
            await WaitAsync($"{Resource.Name} to start", Resource.Nodes, HasStarted, cancellationToken).ConfigureAwait(false);
        return new(Resource, _services, WaitTimeout, IsDebugged);

        bool HasStarted()
        {
            if (_readiness.WasAnnounced) return true;
            ThrowIfRefused(Resource.Nodes.Where(static node => node.Broker?.IsMaster == true));
            return _readiness.HasAllMasters && AreDeclarationsInPlace;
        }
    }

    internal bool AreDeclarationsInPlace =>
        Resource.Declared.TrueForAll(child => SnapshotOf(child)?.HealthStatus is HealthStatus.Healthy or HealthStatus.Degraded);

    private static void ThrowIfRefused(IEnumerable<IRocketMQNode> nodes)
    {
        foreach (var node in nodes)
        {
            if (node.State.Refusal is { } refusal) throw new InvalidOperationException($"{node.Name} can't start: {refusal}");
        }
    }

    private static string Named(string name, [CallerArgumentExpression(nameof(name))] string? parameter = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(name, parameter);
        return name;
    }

    private async Task<T> AskAsync<T>(Func<ClusterWaits, Task<T>> ask, CancellationToken cancellationToken)
    {
        var waits = await OpenAsync(cancellationToken).ConfigureAwait(false);
        await using (waits.ConfigureAwait(false)) return await ask(waits).ConfigureAwait(false);
    }

    private ResourceNotificationService Notifications => _services.GetRequiredService<ResourceNotificationService>();

    private CustomResourceSnapshot? SnapshotOf(IResource resource) =>
        Notifications.TryGetCurrentState(resource.Name, out var current) ? current.Snapshot : null;

    /// <summary>Includes what Aspire shows, because that has the checks that the AppHost has added.</summary>
    private bool IsHealthy()
    {
        ThrowIfRefused(Resource.Nodes);
        if (!_readiness.IsReady || !_readiness.WasAnnounced) return false;
        return IsShownHealthy(Resource) && Resource.Declared.TrueForAll(IsShownHealthy) && Resource.Nodes.All(HasShownItsHealth);

        bool IsShownHealthy(IResource resource) => SnapshotOf(resource)?.HealthStatus == HealthStatus.Healthy;
    }

    /// <summary>A restarted node keeps the result of Aspire's first check until its next one, up to a second after it is well.</summary>
    private bool HasShownItsHealth(IRocketMQNode node)
    {
        var own = SnapshotOf(node)?.HealthReports.FirstOrDefault(report => report.Name == OwnHealthChecks.KeyOf(node));
        // The AppHost may have removed the check.
        return own is null || own.Status == HealthStatus.Healthy;
    }

    private string? ProblemOfDeclarations()
    {
        var reports = Resource.Declared.SelectMany(child => SnapshotOf(child)?.HealthReports ?? []);
        return reports.FirstOrDefault(static report => report.Status == HealthStatus.Unhealthy)?.Description;
    }

    private async Task SetStateAsync(string state)
    {
        await Notifications.PublishUpdateAsync(Resource, s => s with { State = state }).ConfigureAwait(false);
        await Parts.ShowAsync(CancellationToken.None).ConfigureAwait(false);
    }

    private void ThrowIfBroken()
    {
        if (ClusterBuilder.Of(Resource).Problem is { } problem)
            throw new InvalidOperationException($"{Resource.Name} can't start: {problem.Message}");
        if (SnapshotOf(Resource) is null) throw new InvalidOperationException("the application has not started: call StartAsync first");
    }
}
