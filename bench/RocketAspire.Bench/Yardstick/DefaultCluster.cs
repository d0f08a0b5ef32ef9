using System.Diagnostics;
using RocketAspire.Clusters.Topology;
using RocketAspire.Local;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Bench.Yardstick;

/// <summary>A name server and a broker, and a folder for all that a measurement writes.</summary>
internal sealed class DefaultCluster : IAsyncDisposable
{
    /// <summary>The broker has only these settings, so that the figures show its own defaults and not those of a plan.</summary>
    private static readonly string[] Kept =
        ["brokerClusterName", "brokerName", "brokerIP1", "bindAddress", "listenPort", "namesrvAddr", "storePathRootDir"];

    private readonly ProcessCluster _nodes;

    /// <param name="server">The server's assembly; null: that of this build.</param>
    public DefaultCluster(string? server = null)
    {
        var placed = PlacedCluster.InFreeBlock(ClusterPlan.Named("single", "DefaultCluster")!, Folder);
        var broker = placed.Topology.Brokers.Single();
        var conf = PropertiesFile.From(Kept.Select(key => KeyValuePair.Create(key, broker.Conf.Get(key)!)));
        var topology = placed.Topology with { Brokers = [new(broker.Name, broker.Host, conf)] };
        _nodes = new(placed with { Topology = topology }, new(server ?? Repository.Find().Server));
    }

    public string Folder { get; } = Directory.CreateTempSubdirectory("rocketaspire-yardstick-").FullName;

    /// <summary>Its address.</summary>
    public string NameServer => _nodes.Topology.NameServerList;

    public Task StartAsync() => _nodes.StartAsync(TimeSpan.FromMinutes(1), CancellationToken.None);

    /// <summary>The broker's processor time so far, and its bytes in memory, those of shared libraries included.</summary>
    public (TimeSpan ProcessorTime, long Memory) BrokerUsage()
    {
        using var broker = Process.GetProcessById(_nodes.Brokers[0].ProcessId);
        return (broker.TotalProcessorTime, broker.WorkingSet64);
    }

    public async ValueTask DisposeAsync()
    {
        await _nodes.DisposeAsync().ConfigureAwait(false);
        Directory.Delete(Folder, recursive: true);
    }
}
