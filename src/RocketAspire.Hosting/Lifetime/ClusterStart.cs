using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Settings;
using RocketAspire.Hosting.Standalone;
using RocketAspire.Hosting.Topology;
using RocketAspire.Platform;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Hosting.Lifetime;

/// <summary>
/// The last moment before a node starts: what its cluster needs is made once, and what would keep the node from working is told in its log.
/// A node that is refused can be started again when the reason is gone. An AppHost that is there for its clusters looks at everything
/// before any node starts.
/// </summary>
internal sealed class ClusterStart : IDisposable
{
    private readonly RocketMQClusterResource _cluster;
    private readonly ClusterBuilder _plan;
    private readonly FolderLock _lock = new();
    private readonly SemaphoreSlim _gate = new(1, 1);
    private bool _isPrepared;

    private ClusterStart(RocketMQClusterResource cluster, ClusterBuilder plan)
    {
        _cluster = cluster;
        _plan = plan;
    }

    /// <summary>The start script of a container guards its store.</summary>
    private IEnumerable<BrokerNode> BrokersHere => _plan.Engine.StoresAreHere && _cluster.Topology is { } topology ? topology.Brokers : [];

    /// <returns>Makes what the whole cluster needs, if no node has made it yet.</returns>
    public static Func<CancellationToken, Task> Attach(IResourceBuilder<RocketMQClusterResource> cluster, ClusterBuilder plan)
    {
        var app = cluster.ApplicationBuilder;
        var start = new ClusterStart(cluster.Resource, plan);
        // By a factory, so that the folder's lock is let go with the application.
        app.Services.AddKeyedSingleton(start, (_, _) => start);
        var kind = HostKinds.Of(app);
        app.Eventing.Subscribe<BeforeStartEvent>(
            async (e, cancellationToken) =>
            {
                _ = e.Services.GetRequiredKeyedService<ClusterStart>(start);
                if (kind != HostKind.Application)
                    await start.CheckAllAsync(kind, cancellationToken).ConfigureAwait(false);
                else if (plan.Problem is { } problem)
                    await start.FailAsync(e.Services, problem).ConfigureAwait(false);
            }
        );
        app.Eventing.Subscribe<BeforeResourceStartedEvent>(
            async (e, cancellationToken) =>
            {
                if (e.Resource is IRocketMQNode node && node.Cluster == cluster.Resource)
                    await start.CheckAsync(node, cancellationToken).ConfigureAwait(false);
            }
        );
        app.Eventing.Subscribe<ResourceReadyEvent>(new RepairNotice(cluster.Resource, plan).OnReadyAsync);
        return start.PrepareAsync;
    }

    public void Dispose()
    {
        _lock.Dispose();
        _gate.Dispose();
    }

    private async Task CheckAllAsync(HostKind kind, CancellationToken cancellationToken)
    {
        try
        {
            await PrepareAsync(cancellationToken).ConfigureAwait(false);
            if (_cluster.Topology is not { } topology) return;
            var taken = (_plan.Engine.HoldsPorts ? null : PortCheck.FirstTaken(topology, _plan.BindAddress))
                ?? PortCheck.FirstTaken(_plan.SamplePorts);
            if (taken is not null) throw new RocketMQSettingException(taken, RocketMQSettingException.Machine);
            foreach (var broker in BrokersHere) LocalStoreGuard.Check(broker, topology, _plan.Engine.RecoversEmptyMasters);
        }
        catch (RocketMQSettingException e) when (kind == HostKind.Cluster)
        {
            throw EndOfHost.With(e);
        }
    }

    private async Task CheckAsync(IRocketMQNode node, CancellationToken cancellationToken)
    {
        _cluster.KilledByCommand.TryRemove(node.Name, out _);
        try
        {
            await PrepareAsync(cancellationToken).ConfigureAwait(false);
            if (!_plan.Engine.HoldsPorts && PortCheck.FirstTaken(_cluster.Topology!, _plan.BindAddress, node.Address) is { } taken)
                throw new RocketMQSettingException(taken, RocketMQSettingException.Machine);
            if (BrokersHere.FirstOrDefault(one => one.Address == node.Address) is not { } broker) return;
            LocalStoreGuard.Check(broker, _cluster.Topology!, _plan.Engine.RecoversEmptyMasters);
            LocalStoreGuard.UseUpOverride(broker);
        }
        catch (RocketMQSettingException e)
        {
            _cluster.Refusals[node.Name] = e.Message;
            throw;
        }
    }

    /// <summary>Does what the whole cluster needs, once; after a failure the next node that starts tries again.</summary>
    private async Task PrepareAsync(CancellationToken cancellationToken)
    {
        if (_plan.Problem is { } problem) throw problem;
        await _gate.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (_isPrepared || _cluster.Topology is not { } topology) return;
            // The engine writes files that the containers of the lock's holder have mounted.
            if (!_cluster.IsDataTemporary) _lock.Take(_cluster.DataPath);
            await _plan.Engine.PrepareAsync(topology, _cluster.DataPath, cancellationToken).ConfigureAwait(false);
            DataFolder.Write(_plan.Planned!, _cluster.DataPath, _cluster.Notices.Warn);
            var toldLater = _plan.Engine.TriesOffsetsRepair(topology) ? ReleaseDefects.OffsetsNotCopied : null;
            foreach (var line in PlannedDefects.Warnings(topology.Abilities, TraitsOf(topology), toldLater))
                _cluster.Notices.WarnOfPart(line);
            if (_plan.Engine.ExposureWarning is { } exposure) _cluster.Notices.WarnOfPart(exposure);
            _isPrepared = true;
        }
        finally
        {
            _gate.Release();
        }
    }

    private ClusterTraits TraitsOf(ClusterTopology topology)
    {
        var traits = PlannedDefects.TraitsOf(_plan.Finished, topology);
        if (_cluster.Proxy is not null || _cluster.ProxyOfContainers is not null) traits |= ClusterTraits.Proxy;
        if (topology.Access is not null && !_plan.Engine.CopiesCanSign(topology)) traits |= ClusterTraits.UnlistedPeers;
        var runsOnLinux = !_plan.Engine.StoresAreHere || SystemProcesses.RunOnLinux;
        if (runsOnLinux) traits |= PlannedDefects.OfLinuxHere;
        return traits;
    }

    /// <summary>The cluster as a whole can't start. Its nodes say so too when they are refused.</summary>
    private async Task FailAsync(IServiceProvider services, RocketMQSettingException problem)
    {
        _cluster.Notices.Outage(_cluster, $"{_cluster.Name} can't start: {problem.Message}");
        var failed = new ResourceStateSnapshot(KnownResourceStates.FailedToStart, KnownResourceStateStyles.Error);
        await services
            .GetRequiredService<ResourceNotificationService>()
            .PublishUpdateAsync(_cluster, s => s with { State = failed })
            .ConfigureAwait(false);
    }
}
