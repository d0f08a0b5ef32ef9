using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Tests;

namespace RocketAspire.AppHost.Long.Tests;

public sealed class ReleasedPortsTests
{
    private const int LinuxEphemeralStart = 32_768;

    [Fact]
    public void An_application_that_never_starts_releases_its_ports()
    {
        // The list keeps the garbage collector from releasing them.
        var clusters = new List<RocketMQClusterResource>();

        while (clusters.Count <= PortBlock.Offsets(LinuxEphemeralStart).Count())
            TestModel.Model(["--port-offset", "auto"], cluster => clusters.Add(cluster.Resource));

        Assert.All(clusters, cluster => Assert.NotEmpty(cluster.Nodes));
    }
}
