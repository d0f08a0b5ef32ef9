using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Settings;
using RocketAspire.Hosting.Standalone;
using RocketAspire.Platform;
using RocketAspire.Protocol.Config;
using RocketAspire.Remoting;

namespace RocketAspire.Hosting.Lifetime;

/// <summary>
/// Makes what a cluster needs on this machine, once, and refuses a node whose ports or store would keep it from working. A refused node
/// can start again when the reason is gone.
/// </summary>
internal sealed class StartChecks(RocketMQClusterResource cluster) : IDisposable
{
    private readonly ClusterBuilder _plan = ClusterBuilder.Of(cluster);
    private readonly FolderLock _lock = new();
    private readonly SemaphoreSlim _gate = new(1, 1);
    private bool _isPrepared;

    /// <summary>The start script of a container guards its store.</summary>
    private IEnumerable<BrokerNode> BrokersHere => _plan.Engine.StoresAreHere && cluster.Topology is { } topology ? topology.Brokers : [];

    public void Dispose()
    {
        _lock.Dispose();
        _gate.Dispose();
    }

    /// <summary>Checks all nodes before any starts. Only an AppHost that exists for its clusters does that.</summary>
    public async Task CheckAllAsync(HostKind kind, CancellationToken cancellationToken)
    {
        try
        {
            await PrepareAsync(cancellationToken).ConfigureAwait(false);
            if (cluster.Topology is not { } topology) return;
            if (!_plan.Engine.HoldsPorts) ThrowIfTaken(PortCheck.FirstTaken(topology, _plan.BindAddress));
            ThrowIfTaken(PortCheck.FirstTaken(_plan.SamplePorts));
            foreach (var broker in BrokersHere) LocalStoreGuard.Check(broker, topology, _plan.Engine.RecoversEmptyMasters);
        }
        catch (RocketMQSettingException e) when (kind == HostKind.Cluster)
        {
            throw EndOfHost.With(e);
        }
    }

    public void Check(IRocketMQNode node)
    {
        if (!_plan.Engine.HoldsPorts) ThrowIfTaken(PortCheck.FirstTaken(cluster.Topology!, _plan.BindAddress, node.Address));
        if (BrokersHere.FirstOrDefault(one => one.Address == node.Address) is not { } broker) return;
        LocalStoreGuard.Check(broker, cluster.Topology!, _plan.Engine.RecoversEmptyMasters);
        LocalStoreGuard.UseUpOverride(broker);
    }

    /// <summary>Locks the data folder and writes the settings files, once. After a failure, the next node tries again.</summary>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        if (_plan.Problem is { } problem) throw problem;
        using var turn = await SemaphoreTurn.TakeAsync(_gate, cancellationToken).ConfigureAwait(false);
        if (_isPrepared || cluster.Topology is not { } topology) return;
        // The engine writes files that the containers of the lock's holder have mounted.
        if (!cluster.IsDataTemporary) _lock.Take(cluster.DataPath);
        await _plan.Engine.PrepareAsync(topology, cluster.DataPath, cancellationToken).ConfigureAwait(false);
        DataFolder.Write(_plan.Planned!, cluster.DataPath, cluster.Notices.Warn);
        var toldLater = _plan.Engine.TriesOffsetsRepair(topology) ? ReleaseDefects.OffsetsNotCopied : null;
        foreach (var line in PlannedDefects.Warnings(topology.Abilities, TraitsOf(topology), toldLater))
            cluster.Notices.WarnOfPart(line);
        if (_plan.Engine.ExposureWarning is { } exposure) cluster.Notices.WarnOfPart(exposure);
        _isPrepared = true;
    }

    private static void ThrowIfTaken(string? problem)
    {
        if (problem is not null) throw RocketMQSettingException.OfMachine(problem);
    }

    private ClusterTraits TraitsOf(ClusterTopology topology)
    {
        var traits = PlannedDefects.TraitsOf(_plan.Finished, topology);
        if (cluster.Proxy is not null || cluster.ProxyOfContainers is not null) traits |= ClusterTraits.Proxy;
        if (topology.Access is not null && !_plan.Engine.CopiesCanSign(topology)) traits |= ClusterTraits.UnlistedPeers;
        var runsOnLinux = !_plan.Engine.StoresAreHere || SystemProcesses.RunOnLinux;
        if (runsOnLinux) traits |= PlannedDefects.OfLinuxHere;
        return traits;
    }
}
