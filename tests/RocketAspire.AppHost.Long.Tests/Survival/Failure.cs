using RocketAspire.Hosting;

namespace RocketAspire.AppHost.Long.Tests.Survival;

/// <summary>How to bring about a row of the table, on a cluster with one broker group.</summary>
internal sealed record Failure(string Name, Action<IResourceBuilder<RocketMQClusterResource>> Shape)
{
    public const string Group = "broker-a";

    public static readonly Failure[] All =
    [
        new("master killed", MasterAndSlave),
        new("master silent", MasterAndSlave) { IsSilent = true },
        new("slave killed", MasterAndSlave) { HitsSlave = true },
        new("DLedger leader killed", DLedger),
        new("DLedger leader silent", DLedger) { IsSilent = true },
        new("controller's master killed", Controller),
        new("controller's master and most controllers killed", Controller) { HitsControllers = true },
    ];

    private bool IsSilent { get; init; }

    private bool HitsSlave { get; init; }

    private bool HitsControllers { get; init; }

    /// <summary>Kills the controllers that the row loses. The master must go on without them.</summary>
    public Task PrepareAsync(RocketMQClusterHandle cluster, CancellationToken ct) =>
        Task.WhenAll(LostControllers(cluster).Select(node => node.KillAsync(ct)));

    /// <returns>The call that ends the failure. Where controllers were lost, only they return, and have to elect a master.</returns>
    public async Task<Func<Task>> BeginAsync(RocketMQClusterHandle cluster, CancellationToken ct)
    {
        var broker = HitsSlave ? cluster.GetNode(Group + "-s") : await cluster.GetLeaderAsync(Group, ct);
        await (IsSilent ? broker.PauseAsync(ct) : broker.KillAsync(ct));
        if (HitsControllers) return () => Task.WhenAll(LostControllers(cluster).Select(node => node.StartAsync(ct)));
        return () => IsSilent ? broker.ResumeAsync(ct) : broker.StartAsync(ct);
    }

    private IEnumerable<RocketMQNodeHandle> LostControllers(RocketMQClusterHandle cluster) =>
        HitsControllers ? cluster.Nodes.Where(static node => node.Resource.IsNameServer).Skip(1) : [];

    private static void MasterAndSlave(IResourceBuilder<RocketMQClusterResource> cluster) =>
        cluster.WithNameServers(1).WithMasterSlaveGroup(Group, slaves: 1, Replication.Sync);

    private static void DLedger(IResourceBuilder<RocketMQClusterResource> cluster) => cluster.WithNameServers(1).WithDLedger(Group, 3);

    private static void Controller(IResourceBuilder<RocketMQClusterResource> cluster) => cluster.WithTopology("controller");
}
