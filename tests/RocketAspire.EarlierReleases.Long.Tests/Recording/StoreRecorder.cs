using RocketAspire.EarlierReleases.Tests.Stores;
using RocketAspire.TestSupport;

namespace RocketAspire.EarlierReleases.Long.Tests.Recording;

/// <summary>Makes the archives of clusters with the release's programs; run by hand, see README.md.</summary>
public sealed class StoreRecorder
{
    [Theory(Explicit = true)]
    [InlineData(Releases.First, "master-slave", "2m-2s-sync", "broker-b")]
    [InlineData(Releases.First, "dledger", "dledger", "broker-a-n2")]
    [InlineData(Releases.Second, "master-slave", "2m-2s-sync", "broker-b")]
    [InlineData(Releases.Second, "controller", "controller", "broker-a-n2")]
    [InlineData(Releases.Third, "master-slave", "2m-2s-sync", "broker-b")]
    [InlineData(Releases.Third, "dledger", "dledger", "broker-a-n2")]
    [InlineData(Releases.Fourth, "master-slave", "2m-2s-sync", "broker-b", true)]
    [InlineData(Releases.Fourth, "dledger", "dledger", "broker-a-n2")]
    [InlineData(Releases.Fifth, "master-slave", "2m-2s-sync", "broker-b", true)]
    [InlineData(Releases.Fifth, "dledger", "dledger", "broker-a-n2")]
    [InlineData(Releases.Sixth, "master-slave", "2m-2s-sync", "broker-b", true)]
    [InlineData(Releases.Sixth, "dledger", "dledger", "broker-a-n2")]
    [InlineData(Releases.Seventh, "master-slave", "2m-2s-sync", "broker-b", true)]
    [InlineData(Releases.Seventh, "dledger", "dledger", "broker-a-n2")]
    public async Task Record_stores(string release, string name, string topology, string killed, bool hasLmq = false)
    {
        Assert.SkipUnless(release == Releases.Recorded, $"the checkout is not at {release}");
        using var folder = new TemporaryFolder();
        await using var cluster = new NodeProcesses(Executables.Released, topology, folder.Path, Contents.SettingsOf(hasLmq));
        Assert.Contains(cluster.Topology.Brokers, node => node.Name.StartsWith(killed, StringComparison.Ordinal));
        await cluster.StartAsync();
        if (release is not (Releases.First or Releases.Second)) await RetryContentsWriter.WriteAsync(cluster);
        if (release != Releases.First)
            foreach (var master in await cluster.MastersAsync()) await new PopContentsWriter(cluster, master).WriteAsync();
        await new ContentsWriter(cluster).WriteAsync();
        await cluster.KillAsync(node => node.StartsWith(killed, StringComparison.Ordinal));
        await cluster.StopAsync();

        await ReleasedStore.PackAsync(folder.Path, name);
        Assert.All(cluster.Topology.Brokers, static node => Assert.NotEmpty(StoredLog.Read(node.StoreDirectory)));
    }
}
