using RocketAspire.TestSupport;

namespace RocketAspire.EarlierReleases.Tests.Stores;

/// <summary>A data folder that a release wrote, and a copy of it that today's nodes run on.</summary>
public class ReleasedStore(string release, string name, string topology, bool hasLmq = false) : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private ClusterNodes? _cluster;

    internal ClusterNodes Cluster => _cluster ?? throw new InvalidOperationException("not started");

    public async ValueTask InitializeAsync()
    {
        await ExtractAsync(release, name, _folder["released"]);
        await ExtractAsync(release, name, _folder["used"]);
        // Open transactions are asked about soon, and for as long as it takes a producer to be there.
        var settings = Contents.SettingsOf(hasLmq).Concat([new("transactionCheckInterval", "500"), new("transactionCheckMax", "1000")]);
        _cluster = NodesOf(topology, _folder["used"], settings);
        await _cluster.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (_cluster is not null) await _cluster.DisposeAsync();
        _folder.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Stores of a group's nodes as the release left them.</summary>
    internal IReadOnlyList<string> StoresOf(string group) =>
        [.. Cluster.Topology.Brokers.Where(node => node.BrokerName == group).Select(node => _folder[$"released/{node.Name}/store"])];

    internal static Task ExtractAsync(string release, string name, string folder) => Archive.ExtractAsync(PathOf(release, name), folder);

    /// <summary>Without settings files: each start writes them anew, and they name folders of this machine.</summary>
    internal static Task PackAsync(string folder, string name) =>
        Archive.PackAsync(folder, PathOf(Releases.Recorded, name), ".conf", ".properties");

    private protected virtual ClusterNodes NodesOf(string topology, string folder, IEnumerable<KeyValuePair<string, string>> settings) =>
        new InProcessNodes(topology, folder, settings);

    private static string PathOf(string release, string name) => Path.Combine(Releases.Folder(nameof(Stores), release), name + ".tar.gz");
}
