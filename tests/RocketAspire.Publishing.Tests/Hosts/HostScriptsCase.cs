using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Tests.Hosts;

/// <summary>The published scripts, run as a user without root: the distribution they find starts our own nodes.</summary>
public abstract class HostScriptsCase : IDisposable
{
    private readonly PortBlock _ports = PortBlock.Reserve(offset =>
        PortCheck.AllFree(
            TopologyPlanner.Place(ClusterPlan.Named("single", "c")!, new LocalPlacement("127.0.0.1", offset, "/x"), out _)!,
            "127.0.0.1"
        )
    );

    private protected TemporaryFolder Folder { get; } = new();

    private protected string Host => Folder["out/127.0.0.1"];

    private protected Dictionary<string, string> Prefix =>
        new() { ["PREFIX"] = Folder["root"], ["START_SECONDS"] = "20", ["STOP_SECONDS"] = "20" };

    private protected Dictionary<string, string> PrefixAndHome => new(Prefix) { ["ROCKETMQ_HOME"] = Folder["rocketmq"] };

    public void Dispose()
    {
        _ports.Dispose();
        Folder.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected void Publish()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the scripts are for Linux");
        Published.To(
            Folder["out"],
            ["--topology", "single", "--publish", "hosts", "--hosts", "127.0.0.1", "--port-offset", $"{_ports.Offset}"],
            static cluster => cluster.WithBrokerSetting("bindAddress", "127.0.0.1").WithBrokerSetting("metricsExporterType", "DISABLE"));
        OwnNodes.MakeDistribution(Folder["rocketmq"]);
    }

    private protected Task<string> InstallAsync() =>
        Programs.RunAsync(Host, PrefixAndHome, "sh", "install.sh").SucceededAsync();

    private protected Task<(int Code, string Output)> RunAsync(string script, params string[] args) =>
        Programs.RunAsync(Host, Prefix, "sh", [script, .. args]);

    private protected int Port(int port) => port + _ports.Offset;
}
