using RocketAspire.Clusters.Topology;
using RocketAspire.Clusters.Waits;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Hosting.Survival;

/// <summary>
/// Places orders while the slaves are down, and then recovers each master from its slave, which loses what only the master had. No consumer
/// gets these messages, because one that has would hide their loss.
/// </summary>
internal sealed class LostDiskRound(SurvivalStage stage)
{
    private const string Story = "Orders arrived while the slaves were down. Then the masters lost their disks and got the slaves' stores.";

    /// <summary>How long the rest of the orders get to reach a master after the first one.</summary>
    private static readonly TimeSpan Stragglers = TimeSpan.FromSeconds(2);

    private readonly SurvivalScope _scope = stage.Scope;

    /// <returns>Null when the round doesn't apply.</returns>
    public async Task<RoundFacts?> RunAsync(CancellationToken token)
    {
        var pairs = await FindPairsAsync(token).ConfigureAwait(false);
        if (pairs.Count == 0) return null;
        var masters = pairs.ConvertAll(static pair => pair.Master);

        await stage.Traffic.UntilReplicatedAsync(token).ConfigureAwait(false);
        await stage.Hold.HoldAsync(stage.Traffic.Groups, token).ConfigureAwait(false);
        var slaves = pairs.SelectMany(static pair => pair.Slaves).ToList();
        _scope.Say($"killing {Names.List(slaves)}");
        await stage.Brokers.KillAsync(slaves).ConfigureAwait(false);

        var probes = Task.WhenAll(masters.Select(master => stage.Brokers.AcknowledgesAsync(master, token)));
        await Task.WhenAll(probes, PlaceAsync(masters, token)).ConfigureAwait(false);
        var acknowledged = await probes.ConfigureAwait(false);

        _scope.Say($"killing {Names.List(masters)}, and replacing their stores with those of their slaves");
        await stage.Brokers.KillAsync(masters).ConfigureAwait(false);
        var engine = ClusterBuilder.Of(_scope.Cluster.Resource).Engine;
        foreach (var (master, ofMaster) in pairs)
            await engine.ReplaceStoreAsync(master.Resource.Broker!, ofMaster[0].Resource.Broker!).ConfigureAwait(false);
        var lone = masters.Where((_, index) => acknowledged[index]).Select(static master => master.Name);
        return new(FailoverRounds.LostDisk, Story) { LoneMasters = [.. lone] };
    }

    private static bool HasLogApart(BrokerNode broker) =>
        broker.Conf.Get(BrokerConf.StorePathCommitLog.Name)?.StartsWith(broker.StoreDirectory, StringComparison.Ordinal) == false;

    private async Task<List<(RocketMQNodeHandle Master, List<RocketMQNodeHandle> Slaves)>> FindPairsAsync(CancellationToken token)
    {
        List<(RocketMQNodeHandle, List<RocketMQNodeHandle>)> pairs = [];
        foreach (var name in _scope.Cluster.Groups)
        {
            var group = new GroupNodes(_scope.Cluster.Resource, name);
            if (group.Elects || group.All.Count == 1)
            {
                var reason = group.Elects ? "elects its leader" : "has no slave, and would lose all its messages";
                _scope.Note($"The lost disk doesn't apply to {name}, which {reason}.");
                continue;
            }

            if (group.All.Find(static node => HasLogApart(node.Broker!)) is { } apart)
                throw new InvalidOperationException($"{apart.Name} keeps its log outside its store; remove storePathCommitLog in the test");
            var master = await _scope.Cluster.GetLeaderAsync(name, token).ConfigureAwait(false);
            pairs.Add((master, [.. stage.Brokers.Nodes.Where(node => node != master && group.All.Contains(node.Resource))]));
        }

        return pairs;
    }

    /// <summary>Returns when these masters have messages of the accepted orders, which their slaves lack.</summary>
    private async Task PlaceAsync(List<RocketMQNodeHandle> masters, CancellationToken token)
    {
        var copied = await ReadEndsAsync().ConfigureAwait(false);
        var accepted = await stage.Ledger.PlaceBatchAsync(OrderMoment.WithoutSlaves, token).ConfigureAwait(false);
        // A service may refuse an order before a master has its message, as a transactional one does.
        if (accepted.Count == 0) return;
        var limit = _scope.TimeToTopic + _scope.Options.CallTimeout;
        await _scope.UntilAsync("an order to reach a master", limit, () => WhyFewerAsync(1), token).ConfigureAwait(false);
        await _scope.TryUntilAsync(Stragglers, () => WhyFewerAsync(accepted.Count), token).ConfigureAwait(false);

        async Task<string?> WhyFewerAsync(int count)
        {
            var ends = await ReadEndsAsync().ConfigureAwait(false);
            var stored = ends.NewSince(copied).Sum(static topic => topic.Count);
            return stored >= count ? null : $"{Names.List(masters)} stored {stored} messages";
        }

        Task<TopicEnds> ReadEndsAsync() => stage.Brokers.ReadAsync(
            "the ends of the queues",
            all => TopicEnds.ReadAsync(all.Where(one => masters.Exists(master => master.Name == one.Name)), stage.Traffic.Topics), token);
    }
}
