using RocketAspire.Clusters.Waits;
using RocketAspire.Hosting.Nodes;

namespace RocketAspire.Hosting.Survival;

/// <summary>
/// Kills each elected leader while the services take orders. The outage restarts them, and would revive a sender or consumer that ends at
/// its first failure. With masters and slaves, the lost disk has this part.
/// </summary>
internal sealed class ElectionRound(SurvivalStage stage)
{
    private const string Story = "After the outage, the leaders died once more while the services kept running and took orders.";

    private readonly RocketMQClusterHandle _cluster = stage.Scope.Cluster;

    public bool Applies => Groups.Any();

    private IEnumerable<string> Groups => _cluster.Groups.Where(name => new GroupNodes(_cluster.Resource, name).Elects);

    public async Task<RoundFacts?> RunAsync(CancellationToken token)
    {
        await stage.Traffic.UntilReplicatedAsync(token).ConfigureAwait(false);
        var leaders = await Task.WhenAll(Groups.Select(name => _cluster.GetLeaderAsync(name, token))).ConfigureAwait(false);
        stage.Scope.Say($"killing {Names.List(leaders)}");
        await stage.Brokers.KillAsync(leaders).ConfigureAwait(false);
        await stage.Ledger.PlaceBatchAsync(OrderMoment.DuringElection, token).ConfigureAwait(false);
        return new(FailoverRounds.Outage, Story);
    }
}
