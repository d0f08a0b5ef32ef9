using System.Text;
using RocketAspire.Clusters.Access;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Engines.Containers;
using RocketAspire.Protocol.Config;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests;

/// <summary>The files of local containers, without a container engine.</summary>
public sealed class StartFilesTests : TemporaryFolderCase
{
    [Theory]
    [InlineData("4.9.8")]
    [InlineData("5.3.3")]
    public void Mounted_files_are_readable_for_the_images_user_and_have_no_secret(string release)
    {
        Write(new StartFiles(new("podman")), release);

        var mounted = Directory.GetDirectories(Folder.Path).SelectMany(static node => Directory.GetFiles(node + "/container")).ToList();
        Assert.Contains("listenPort=10911", File.ReadAllText(Folder["broker-a/container/broker-a.conf"]), StringComparison.Ordinal);
        Assert.All(mounted, static file => Assert.DoesNotContain("hidden", File.ReadAllText(file), StringComparison.Ordinal));
        var variables = File.ReadAllLines(Folder["broker-a/container.env"]).Select(static l => l.Split('=', 2))
            .ToDictionary(static parts => parts[0], static parts => parts[1]);
        Assert.Equal("hidden-nodes", variables["ROCKETMQ_NODES_SECRET"]);
        Assert.Equal(release == "4.9.8" ? "hidden-shop" : null, variables.GetValueOrDefault("SHOP_SECRET"));
        var settings = Encoding.ASCII.GetString(Convert.FromBase64String(variables["ROCKETMQ_SECRET_SETTINGS"]));
        Assert.Equal("broker-a.conf:regionId=hidden-region\n", settings);
        Assert.DoesNotContain("ROCKETMQ_FILE_1", variables.Keys);
        if (OperatingSystem.IsWindows()) return;
        foreach (var file in mounted) Assert.True(File.GetUnixFileMode(file).HasFlag(UnixFileMode.OtherRead), file);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Folder["broker-a/container.env"]));
    }

    [Fact]
    public void The_accounts_of_an_earlier_run_with_ACL_1_are_removed()
    {
        Write(new StartFiles(new("podman")), "4.9.8");
        Assert.True(File.Exists(Folder["broker-a/container/plain_acl.yml"]));
        Write(new StartFiles(new("podman")), "5.3.3");
        Assert.False(File.Exists(Folder["broker-a/container/plain_acl.yml"]));
    }

    [Theory]
    [InlineData("false", "exit code 1")]
    [InlineData("true", "a container sees another folder there")]
    public async Task An_engine_that_does_not_return_the_probe_gets_the_files_in_the_environment(string program, string reason)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no such programs");
        var files = new StartFiles(new(program));
        await files.ProbeAsync(Folder.Path, "namesrv-1", "image", [], TestContext.Current.CancellationToken);
        Write(files, "5.3.3");

        Assert.EndsWith("can't mount it: " + reason, files.Describe(Folder.Path), StringComparison.Ordinal);
        Assert.DoesNotContain("--mount", ClusterContainers.ConfigOptions(files, Folder.Path, "broker-a"));
        Assert.Contains("ROCKETMQ_FILE_1=", File.ReadAllText(Folder["broker-a/container.env"]), StringComparison.Ordinal);
        Assert.False(File.Exists(Folder["namesrv-1/container/probe"]));
    }

    [Theory]
    [InlineData("false")]
    [InlineData("true")]
    public async Task Containers_keep_the_images_user_when_no_user_returns_a_private_file(string program)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no such programs");
        var files = new StartFiles(new(program));

        Assert.NotNull(await files.ChooseUserAsync(Folder.Path, "namesrv-1", "image", [], TestContext.Current.CancellationToken));

        Assert.DoesNotContain("--user", ClusterContainers.ConfigOptions(files, Folder.Path, "broker-a"));
        Assert.Equal("/etc/rocketmq/run-node.sh", files.Command("mqbroker", "-c", "broker-a.conf")[1]);
    }

    [Fact]
    public void The_start_script_has_the_offsets_repair_only_while_it_is_on()
    {
        foreach (var isOn in (bool[])[true, false])
        {
            Write(new StartFiles(new("podman")), "5.5.0", isOn);
            var script = File.ReadAllText(Folder["broker-a/container/run-node.sh"]);
            Assert.Equal(isOn, script.Contains("repair_offsets", StringComparison.Ordinal));
            Assert.DoesNotContain('\r', script);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_master_asks_its_slaves_only_when_the_stores_are_kept(bool isKept)
    {
        Write(new StartFiles(new("podman")) { KeepsStores = isKept }, "5.3.3", shape: "2m-2s-sync");

        var settings = File.ReadAllLines(Folder["broker-a/container/broker-a.conf"]);
        Assert.Equal(isKept, settings.Contains("#guard.slaves=broker-a-s=127.0.0.1:11912"));
    }

    private void Write(StartFiles files, string release, bool offsetsRepair = false, string shape = "single")
    {
        var plan = ClusterPlan.Named(shape, "c")! with
        {
            Settings = [new(null, "regionId", "hidden-region") { IsSecret = true }],
            Access = new ClusterAccess("hidden-nodes", [new("service-shop", "hidden-shop", "SHOP_SECRET")]),
        };
        var placement = new ContainerPlacement("127.0.0.1", "0.0.0.0", static _ => "", 0, hasLeaderAddress: false)
        {
            ImageRelease = ApacheRelease.OfImage("apache/rocketmq:" + release),
        };
        var topology = TopologyPlanner.Place(plan, placement, out var problems);
        Assert.Empty(problems);
        files.Write(topology!, Folder.Path, plan.SecretSettings, "{}", admitsPeers: false, offsetsRepair);
    }
}
