using RocketAspire.Local;
using RocketAspire.TestSupport.Disks;

namespace RocketAspire.EarlierReleases.Tests.Stores;

/// <summary>Today's nodes in this process, as <c>rocketmq up</c> runs them.</summary>
internal sealed class InProcessNodes(string topology, string folder, IEnumerable<KeyValuePair<string, string>> settings)
    : ClusterNodes(topology, folder, settings)
{
    private InProcessCluster? _running;

    public override async Task StopAsync()
    {
        if (_running is not null) await _running.DisposeAsync();
        _running = null;
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await StopAsync();
    }

    protected override Task StartNodesAsync() =>
        (_running ??= new(new(Topology, Folder), new() { Device = static _ => new UnsyncedDevice() }))
            .StartNodesAsync(Ct);
}
