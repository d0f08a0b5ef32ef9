using System.Collections.Concurrent;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Operations;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Hosting.Declarations;

/// <summary>
/// Gives each master the declared topics and groups when it starts or gains the lead, and later creates deleted ones.
/// On an existing cluster it only checks them.
/// </summary>
internal sealed class DeclarationSync(RocketMQClusterResource cluster, ClusterReadiness readiness)
{
    private static readonly TimeSpan Steady = TimeSpan.FromSeconds(5);

    /// <summary>An existing cluster may serve production, and its tables may be large.</summary>
    private static readonly TimeSpan SteadyWhenExisting = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan AfterProblem = TimeSpan.FromMilliseconds(250);

    // The result for each child on each master: null when the child is in place. A restarted master is another key.
    private readonly ConcurrentDictionary<(IResource Child, LiveMaster Master), string?> _results = [];
    private readonly ConcurrentDictionary<(IResource Child, LiveMaster Master), bool> _held = [];
    private readonly HashSet<(IResource Child, LiveMaster Master)> _applied = [];
    private readonly WakeSignal _wake = new();

    /// <summary>Whether a master has not been asked for the child yet.</summary>
    public bool IsUnchecked(IResource child) => readiness.Masters.Any(master => !_results.ContainsKey((child, master)));

    public HealthCheckResult HealthOf(IResource child)
    {
        var masters = readiness.Masters.ToList();
        // A consumer can't work without its topics.
        var problems = masters.Count == 0 ? ["no master takes messages"] : (
            from needed in TopicsOf(child).Prepend(child)
            from master in Concerned(needed, masters)
            select _results.GetValueOrDefault((needed, master), $"{Title(needed)} is not on {master.Node} yet")).OfType<string>().ToList();
        return problems.Count == 0 ? HealthCheckResult.Healthy() : HealthCheckResult.Unhealthy(string.Join("; ", problems));
    }

    public async Task RunAsync(OperationContext call)
    {
        readiness.Changed += _wake.Set;
        while (true)
        {
            var masters = readiness.Masters.ToList();
            foreach (var gone in _results.Keys.Where(key => !masters.Contains(key.Master))) _results.TryRemove(gone, out _);
            _applied.RemoveWhere(key => !masters.Contains(key.Master));
            foreach (var master in masters) await SyncAsync(call, master).ConfigureAwait(false);
            await IClusterDisplay.Of(cluster).ShowAsync(null, call.Token).ConfigureAwait(false);
            var (afterProblem, usual) = cluster.Existing is null ? (AfterProblem, Steady) : (Steady, SteadyWhenExisting);
            await _wake.WaitAsync(_results.Values.Any(static problem => problem is not null) ? afterProblem : usual, call.Token)
                .ConfigureAwait(false);
        }
    }

    private static string Title(IResource child) =>
        child is RocketMQTopicResource topic ? "topic " + topic.TopicName : "group " + ((RocketMQConsumerGroupResource)child).GroupName;

    private IEnumerable<IResource> TopicsOf(IResource child) => child is RocketMQConsumerGroupResource group
        ? cluster.Declared.OfType<RocketMQTopicResource>().Where(t => group.Declaration.Subscriptions.Any(one => one.Topic == t.TopicName))
        : [];

    /// <summary>The masters that must have the child. An existing cluster may keep a topic on some of its brokers only.</summary>
    private List<LiveMaster> Concerned(IResource child, List<LiveMaster> masters)
    {
        if (cluster.Existing is null) return masters;
        var holders = masters.FindAll(master => TopicsOf(child).Prepend(child).Any(one => _held.GetValueOrDefault((one, master))));
        return holders.Count > 0 ? holders : masters;
    }

    private async Task SyncAsync(OperationContext call, LiveMaster master)
    {
        MasterTables? tables = null;
        foreach (var child in cluster.Declared)
        {
            try
            {
                tables ??= await MasterTables.ReadAsync(call, master.Address).ConfigureAwait(false);
                if (cluster.Existing is null && await ApplyAsync(call, master, child, tables).ConfigureAwait(false))
                    tables = await MasterTables.ReadAsync(call, master.Address).ConfigureAwait(false);
                var problem = await CheckAsync(call, master, child, tables).ConfigureAwait(false);
                _results[(child, master)] = problem is null ? null : $"{Title(child)} {problem}";
            }
            catch (Exception e) when (!call.Token.IsCancellationRequested)
            {
                // What was confirmed stays: the cluster's own health reports a master that doesn't answer.
                if (_results.GetValueOrDefault((child, master), "") is not null)
                    _results[(child, master)] = $"{Title(child)} on {master.Node}: {e.Message}";
                if (e is TimeoutException or IOException) return;
            }
        }
    }

    /// <summary>An administrator's change stays until the master's next start.</summary>
    /// <returns>Whether it has changed the master.</returns>
    private async Task<bool> ApplyAsync(OperationContext call, LiveMaster master, IResource child, MasterTables tables)
    {
        var isNew = !_applied.Contains((child, master));
        var change = child switch
        {
            RocketMQTopicResource topic when tables.Topics.GetValueOrDefault(topic.TopicName) is var existing && (isNew || existing is null)
                && topic.Declaration.ChangeOf(existing) is { } config => call.Admin.CreateTopicAsync(master.Address, config, call.Token),
            RocketMQConsumerGroupResource group when tables.Groups.GetValueOrDefault(group.GroupName) is var existing
                && (isNew || existing is null) && group.Declaration.ChangeOf(existing) is { } config =>
                MasterTables.WriteAsync(call, master.Address, config),
            _ => null,
        };
        if (change is not null) await change.ConfigureAwait(false);
        _applied.Add((child, master));
        return change is not null;
    }

    private async Task<string?> CheckAsync(OperationContext call, LiveMaster master, IResource child, MasterTables tables)
    {
        var missing = $"is missing on {master.Node}" + (cluster.Existing is null ? "" : ", and the AppHost creates nothing there");
        var topic = child as RocketMQTopicResource;
        var config = topic is null ? null : tables.Topics.GetValueOrDefault(topic.TopicName);
        var isHeld = config is not null || (child is RocketMQConsumerGroupResource group && tables.Groups.ContainsKey(group.GroupName));
        if (cluster.Existing is not null) _held[(child, master)] = isHeld;
        if (topic is null || config is null) return isHeld ? null : missing;
        if (cluster.Existing is not null) return topic.Declaration.DifferenceOf(config) is { } other ? $"{other} on {master.Node}" : null;
        foreach (var nameServer in readiness.NameServers)
        {
            if (!IsIn(await call.Admin.GetRouteAsync(nameServer, topic.TopicName, call.Token).ConfigureAwait(false)))
                return $"has no route to {master.Node} yet";
        }

        return null;

        bool IsIn(TopicRouteData? route) =>
            route?.QueueDatas.Any(queues => queues.BrokerName == master.Group && queues.WriteQueueNums == config.WriteQueueNums) == true;
    }
}
