using RocketAspire.EarlierReleases.Tests.Stores;

namespace RocketAspire.EarlierReleases.Long.Tests;

/// <summary>The server's processes open a store. They read their settings with other code than the nodes of the component tests.</summary>
public abstract class StoreOfServer(string release, string name, string topology, bool hasLmq = false)
    : ReleasedStore(release, name, topology, hasLmq)
{
    private protected override ClusterNodes NodesOf(string topology, string folder, IEnumerable<KeyValuePair<string, string>> settings) =>
        new NodeProcesses(Executables.Today, topology, folder, settings);
}

public sealed class FirstStoreOfServer() : StoreOfServer(Releases.First, "dledger", "dledger");

public sealed class FirstServerStoreTests(FirstStoreOfServer store) : StoreTests(store), IClassFixture<FirstStoreOfServer>;

public sealed class LmqStoreOfServer() : StoreOfServer(Releases.Fourth, "master-slave", "2m-2s-sync", hasLmq: true);

public sealed class LmqServerStoreTests(LmqStoreOfServer store) : RetryStoreTests(store), IClassFixture<LmqStoreOfServer>;
