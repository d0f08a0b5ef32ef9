using RocketAspire.AppHost.Tests;
using RocketAspire.FailoverCheck.Service;
using RocketAspire.Hosting;

namespace RocketAspire.FailoverCheck.Long.Tests;

/// <summary>Starts applications that run side by side.</summary>
internal static class Shops
{
    public const string SyncPair = "master and slave";
    public const string AsyncPair = "asynchronous master and slave";

    private const int ServicePorts = 10;

    private static int _lastServicePort = 30_000;

    /// <param name="topology">One of the two pairs, or a value of <c>--topology</c>.</param>
    public static Task<ShopApplication> StartAsync(Design design, string topology, params string[] switches) =>
        ShopApplication.StartAsync(design, cluster => Chosen(topology) switch
        {
            SyncPair => ShopApplication.MasterAndSlave(cluster),
            AsyncPair => cluster.WithNameServers(1).WithMasterSlave(groups: 1, slavesPerMaster: 1, Replication.Async),
            _ => cluster.WithTopology(Chosen(topology)).WithNameServers(1),
        }, [OwnServicePorts(), .. switches]);

    /// <summary><c>ROCKETASPIRE_TOPOLOGY</c> replaces the topology of each row.</summary>
    public static string Chosen(string topology) => Environment.GetEnvironmentVariable("ROCKETASPIRE_TOPOLOGY") ?? topology;

    /// <summary>
    /// Aspire picks a service's port at random, long before the service binds it. In a shared range, a service of an application that
    /// starts beside this one can take the port meanwhile.
    /// </summary>
    private static string OwnServicePorts()
    {
        var last = Interlocked.Add(ref _lastServicePort, ServicePorts);
        return $"--ASPIRE_PROXYLESS_ENDPOINT_PORT_RANGE={last - ServicePorts + 1}-{last}";
    }
}
