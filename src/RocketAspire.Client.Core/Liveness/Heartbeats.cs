using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Callbacks;
using RocketAspire.Client.Common;
using RocketAspire.Client.Routing;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Liveness;

/// <summary>
/// Registers this client's groups at the brokers of the known routes: every 30 s, after a change of brokers, and immediately after
/// a lost connection, because the broker then removes the client. Only consumers register at slaves, because only they read there.
/// </summary>
internal sealed class Heartbeats(RocketMQConnection connection, TopicRoutes routes, ClientGroups groups, string clientId, ILogger logger)
    : IAsyncDisposable
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    // Longer than the time between two failed heartbeats in the first minutes of an outage.
    private static readonly TimeSpan RecentTime = TimeSpan.FromSeconds(10);

    private readonly WakeableLoop _loop = new("sending heartbeats", connection.Options.Time, logger);
    private readonly CancellationTokenSource _disposal = new();
    private readonly Lock _gate = new();

    // Brokers that didn't answer, by address, with the time of the first failure.
    private readonly ConcurrentDictionary<string, long> _silentSince = new(StringComparer.Ordinal);

    // Brokers that kept their last heartbeat or a later request waiting, with the time at which it failed.
    private readonly ConcurrentDictionary<string, long> _timedOutAt = new(StringComparer.Ordinal);

    // The groups that a node refused at its last heartbeat, by address. A list is replaced under _gate.
    private readonly ConcurrentDictionary<string, List<Refusal>> _refusals = new(StringComparer.Ordinal);

    // Masters that no route names, by the producer group that registers there.
    private readonly ConcurrentDictionary<string, IReadOnlyList<string>> _otherMasters = new(StringComparer.Ordinal);

    /// <summary>Raised with a broker group's name after each heartbeat to its master: true when the master answered.</summary>
    /// <remarks>A proxy answers heartbeats itself, so its answer says nothing about the brokers behind it.</remarks>
    public event Action<string, bool>? HeartbeatCompleted;

    public RunningHeartbeats Running { get; } = new();

    public void Start()
    {
        routes.Changed += OnRouteChanged;
        connection.ConnectionClosed += OnLost;
        connection.Watch.NodeSilent += OnLost;
        _loop.Start(SendAsync, connection.Options.HeartbeatInterval);
    }

    public void SendSoon() => _loop.Wake();

    /// <summary>The node didn't answer its last heartbeat.</summary>
    public bool IsSilent(string address) => _silentSince.ContainsKey(address);

    /// <summary>A request to this node would probably wait for its whole timeout.</summary>
    public bool HasJustTimedOut(string address) =>
        _timedOutAt.TryGetValue(address, out var at) && connection.Options.Time.GetElapsedTime(at) < RecentTime;

    /// <summary>After another request's timeout, further topics and groups don't wait for the node until it answers a heartbeat.</summary>
    public void NoteFailure(Exception failure)
    {
        if (failure is not RemotingTimeoutException { Address: var address }) return;
        _timedOutAt[address] = connection.Options.Time.GetTimestamp();
        _loop.Wake();
    }

    /// <summary>
    /// Tells the brokers of a consumer's change. Those that have just timed out learn it in the background, because each group and each
    /// subscription would otherwise wait for them again.
    /// </summary>
    public Task AnnounceAsync(string consumerGroup, CancellationToken cancellationToken)
    {
        if (groups.Consumer(consumerGroup) is null) return Task.CompletedTask;
        var targets = Targets().ToList();
        var hasTimeouts = targets.RemoveAll(HasJustTimedOut) > 0;
        if (targets.Count == 0) return SendAsync(cancellationToken);
        if (hasTimeouts) SendSoon();
        // A node that was away has lost the other groups too.
        return Task.WhenAll(targets.Select(address => SendToAsync(address, IsSilent(address) ? null : consumerGroup)))
            .WaitAsync(cancellationToken);
    }

    /// <summary>Registers this client at these masters too, until the producer group is unregistered.</summary>
    public void Include(string producerGroup, IReadOnlyList<string> masters)
    {
        if (_otherMasters.GetValueOrDefault(producerGroup)?.SequenceEqual(masters) == true) return;
        _otherMasters[producerGroup] = masters;
        _loop.Wake();
    }

    /// <summary>Why a node refuses the group for a cause that doesn't pass by itself; null: none does.</summary>
    public RocketMQResponseException? RefusalOf(string group, bool isConsumer) => _refusals.Values
        .SelectMany(static refusals => refusals)
        .FirstOrDefault(refusal => refusal.Group == group && refusal.IsConsumer == isConsumer && !refusal.Reason.IsTransient)?.Reason;

    /// <summary>
    /// Sends heartbeats to all brokers now. Returns the delay until the next heartbeat, which is shorter when a broker didn't answer.
    /// </summary>
    public async Task<TimeSpan> SendAsync(CancellationToken cancellationToken)
    {
        if (groups.IsEmpty) return connection.Options.HeartbeatInterval;
        var targets = Targets().ToList();
        await Task.WhenAll(targets.Select(address => SendToAsync(address))).WaitAsync(cancellationToken).ConfigureAwait(false);
        foreach (var address in _silentSince.Keys.Union(_timedOutAt.Keys).Union(_refusals.Keys).Except(targets))
        {
            _silentSince.TryRemove(address, out _);
            _timedOutAt.TryRemove(address, out _);
            _refusals.TryRemove(address, out _);
            connection.FailureLog.Ended(FailureLog.Reaching(address));
        }

        if (_silentSince.Values is not { Count: > 0 } silent) return connection.Options.HeartbeatInterval;
        routes.RefreshSoon();
        return silent.Min(NextTry);
    }

    /// <summary>The delay grows with the time that a broker has not answered.</summary>
    private TimeSpan NextTry(long silentSince)
    {
        var usual = connection.Options.HeartbeatInterval;
        var pause = AbsentBrokerGroups.RetryDelay(connection.Options.Time.GetElapsedTime(silentSince), usual);
        return pause >= RetryDelay ? pause : RetryDelay < usual ? RetryDelay : usual;
    }

    /// <summary>Removes a group's registration, so that the brokers rebalance its queues immediately.</summary>
    /// <remarks>
    /// It doesn't wait for a node that has just timed out. A stop still waits for its offsets and locks there, because the broker may have
    /// returned.
    /// </remarks>
    public async Task UnregisterAsync(string? producerGroup, string? consumerGroup, CancellationToken cancellationToken)
    {
        var header = new UnregisterClientRequestHeader(clientId, producerGroup, consumerGroup);
        await Task.WhenAll(Targets(consumerGroup is not null).Select(async address =>
        {
            // A producer has no share of the queues, so it needn't wait.
            if (consumerGroup is not null && !HasJustTimedOut(address)) await Running.WhenEndedAsync(address).ConfigureAwait(false);
            if (HasJoinedAgain(consumerGroup)) return;
            var call = UnregisterAsync(address, header, cancellationToken);
            // An application disposes its producers and receivers one after the other, and each would wait for the same node.
            if (!HasJustTimedOut(address)) await call.ConfigureAwait(false);
        })).ConfigureAwait(false);
        if (producerGroup is not null) _otherMasters.TryRemove(producerGroup, out _);
    }

    public async ValueTask DisposeAsync()
    {
        connection.ConnectionClosed -= OnLost;
        connection.Watch.NodeSilent -= OnLost;
        routes.Changed -= OnRouteChanged;
        await _loop.DisposeAsync().ConfigureAwait(false);
        await _disposal.CancelAsync().ConfigureAwait(false);
    }

    private async Task UnregisterAsync(string address, UnregisterClientRequestHeader header, CancellationToken cancellationToken)
    {
        var began = connection.Options.Time.GetTimestamp();
        try
        {
            var request = RemotingCommand.CreateRequest(RequestCode.UnregisterClient, header.ToExtFields());
            await connection.AskAsync(address, request, cancellationToken).ConfigureAwait(false);
            if (HasJoinedAgain(header.ConsumerGroup)) await SendToAsync(address).ConfigureAwait(false);
        }
        catch (Exception e) when (Failures.IsTransport(e) || e is OperationCanceledException or ObjectDisposedException)
        {
            // The broker removes the registration by itself after its timeout.
            NoteIfTimedOut(address, e, began);
            _loop.Wake();
        }
    }

    /// <summary>The client got a new member of the group while the unregistration ran in the background.</summary>
    private bool HasJoinedAgain(string? consumerGroup) => consumerGroup is not null && groups.Consumer(consumerGroup) is not null;

    /// <summary>A connection attempt can time out too, while a refused one fails at once.</summary>
    private void NoteIfTimedOut(string address, Exception failure, long began)
    {
        var time = connection.Options.Time;
        if (failure is RemotingTimeoutException || time.GetElapsedTime(began) >= RetryDelay) _timedOutAt[address] = time.GetTimestamp();
    }

    /// <summary>The addresses to notify, each once: behind a proxy all brokers have the same one.</summary>
    private IEnumerable<string> Targets(bool? alsoSlaves = null)
    {
        var all = alsoSlaves ?? groups.HasConsumers;
        return routes.Brokers.Values
            .SelectMany(broker => broker.BrokerAddrs.Where(node => all || node.Key == BrokerData.MasterId)
                .Select(static node => node.Value))
            .Union(_otherMasters.Values.SelectMany(static masters => masters), StringComparer.Ordinal);
    }

    /// <summary>Callers can't cancel a heartbeat: the broker would still run it, so an unregistration must wait for its answer.</summary>
    /// <param name="only">The one consumer group to register; null: all groups.</param>
    private async Task SendToAsync(string address, string? only = null)
    {
        using var running = Running.Begin(address);
        var time = connection.Options.Time;
        var began = time.GetTimestamp();
        try
        {
            var heartbeat = only is null ? groups.Describe(clientId) : groups.Describe(clientId, only);
            NoteRefusals(address, only, await RegisterAsync(address, heartbeat, _disposal.Token).ConfigureAwait(false));
            // The loop must go on trying until the node has all groups.
            if (only is not null) return;
            connection.FailureLog.Ended(FailureLog.Reaching(address));
            _silentSince.TryRemove(address, out _);
            _timedOutAt.TryRemove(address, out _);
            Report(address, answered: true);
        }
        catch (OperationCanceledException) when (_disposal.IsCancellationRequested)
        {
            // The client closes its connections.
        }
        catch (Exception e) when (Failures.IsTransport(e))
        {
            connection.FailureLog.Failed(FailureLog.Reaching(address), e);
            NoteIfTimedOut(address, e, began);
            // A consumer may have sent this heartbeat, and only the loop repeats it.
            if (_silentSince.TryAdd(address, time.GetTimestamp())) _loop.Wake();
            Report(address, answered: false);
        }
    }

    private void NoteRefusals(string address, string? only, List<Refusal> refusals)
    {
        lock (_gate)
        {
            var known = _refusals.GetValueOrDefault(address) ?? [];
            foreach (var refusal in refusals.Where(refusal => !known.Exists(refusal.IsSame)))
                Log.HeartbeatRefused(logger, address, refusal.Group, refusal.Reason.Code, refusal.Reason.Remark);
            List<Refusal> present = [.. refusals, .. known.Where(WasOmitted)];
            foreach (var former in known.Where(former => !present.Exists(refusal => refusal.Group == former.Group)))
                Log.RefusalEnded(logger, address, former.Group);
            _refusals[address] = present;
        }

        bool WasOmitted(Refusal refusal) => only is not null && (refusal.Group, refusal.IsConsumer) != (only, true);
    }

    /// <summary>A broker refuses a heartbeat as a whole when it refuses one of its groups. Then each group sends its own.</summary>
    private async Task<List<Refusal>> RegisterAsync(string address, HeartbeatData heartbeat, CancellationToken cancellationToken)
    {
        var request = RemotingCommand.CreateRequest(RequestCode.HeartBeat, body: heartbeat.Encode());
        var answer = await connection.AskAsync(address, request, cancellationToken).ConfigureAwait(false);
        if (answer.Code == ResponseCode.Success) return [];
        List<HeartbeatData> parts =
        [
            .. heartbeat.Producers.Select(producer => heartbeat with { Producers = [producer], Consumers = [] }),
            .. heartbeat.Consumers.Select(consumer => heartbeat with { Producers = [], Consumers = [consumer] }),
        ];
        if (parts.Count != 1)
        {
            var each = await Task.WhenAll(parts.Select(part => RegisterAsync(address, part, cancellationToken))).ConfigureAwait(false);
            return [.. each.SelectMany(static refusals => refusals)];
        }

        var reason = new RocketMQResponseException(address, request.Code, answer.Code, answer.Remark);
        return [heartbeat.Consumers is [var only] ? new(only.GroupName, true, reason) : new(heartbeat.Producers[0], false, reason)];
    }

    /// <summary>Reports the state of a master that has this address for itself.</summary>
    private void Report(string address, bool answered)
    {
        if (routes.Brokers.Values.Where(broker => broker.MasterAddress == address).ToList() is [var only])
            HeartbeatCompleted?.Invoke(only.BrokerName, answered);
    }

    private void OnRouteChanged(string? topic)
    {
        if (topic is null) _loop.Wake();
    }

    private void OnLost(string address)
    {
        // Retries keep their delay, because a load balancer without a target closes each connection at once.
        if (_silentSince.ContainsKey(address) || !Targets(alsoSlaves: true).Contains(address)) return;
        // The broker may be restarting. Its former latency becomes irrelevant once it answers.
        Report(address, answered: false);
        routes.RefreshSoon();
        _loop.Wake();
    }

    private sealed record Refusal(string Group, bool IsConsumer, RocketMQResponseException Reason)
    {
        public bool IsSame(Refusal other) => (Group, IsConsumer, Reason.Code) == (other.Group, other.IsConsumer, other.Reason.Code);
    }
}
