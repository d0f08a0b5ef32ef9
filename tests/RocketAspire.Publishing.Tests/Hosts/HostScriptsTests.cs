using System.Globalization;
using System.Net;
using System.Net.Sockets;
using RocketAspire.Client;
using RocketAspire.Clusters.Publishing.Records;
using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Topology;
using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Tests.Hosts;

/// <summary>The published scripts, run as a user without root: the distribution they find starts our own nodes.</summary>
[Trait("Run", "Medium")]
public sealed class HostScriptsTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly PortBlock _ports = PortBlock.Reserve(offset =>
        PortCheck.AllFree(
            TopologyPlanner.Place(ClusterPlan.Named("single", "c")!, new LocalPlacement("127.0.0.1", offset, "/x"), out _)!,
            "127.0.0.1"
        )
    );

    private string Host => _folder["out/127.0.0.1"];

    private Dictionary<string, string> Prefix => new() { ["PREFIX"] = _folder["root"], ["START_SECONDS"] = "20", ["STOP_SECONDS"] = "20" };

    public void Dispose()
    {
        _ports.Dispose();
        _folder.Dispose();
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task Installing_starting_and_stopping_twice_does_it_once()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the scripts are for Linux");
        Publish();
        OwnNodes.MakeDistribution(_folder["rocketmq"]);
        try
        {
            await InstallTwice();
            await StartTwice();
            await SendsAndKeeps();
            Assert.Equal((0, "broker-a is stopped\n"), await RunAsync("stop.sh", "broker-a"));
            Assert.Equal((0, $"namesrv-1 runs already\nbroker-a listens on {Port(10911)}\n"), await RunAsync("start.sh"));
            Assert.Equal((0, "broker-a is stopped\nnamesrv-1 is stopped\n"), await RunAsync("stop.sh"));
            Assert.Equal((0, "broker-a does not run\nnamesrv-1 does not run\n"), await RunAsync("stop.sh"));
        }
        finally
        {
            await RunAsync("stop.sh");
        }
        Assert.False(OwnNodes.IsTaken(Port(10911)) || OwnNodes.IsTaken(Port(9876)), "a stopped node still listens");
    }

    [Fact]
    public async Task An_installation_under_a_tight_umask_leaves_its_folders_open_and_repairs_an_earlier_one()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the scripts are for Linux");
        Publish();
        OwnNodes.MakeDistribution(_folder["rocketmq"]);
        var environment = Prefix;
        environment["ROCKETMQ_HOME"] = _folder["rocketmq"];
        const string Script = """
            umask 027
            mkdir -p "$PREFIX/etc" "$PREFIX/data/rocketmq" "$PREFIX/etc/rocketmq" && chmod 755 "$PREFIX" "$PREFIX/etc"
            sh install.sh >/dev/null && cd "$PREFIX" && find . -type d ! -perm -o+x
            """;

        Assert.Equal((0, "./data/rocketmq\n"), await Programs.RunAsync(Host, environment, "sh", "-c", Script.ReplaceLineEndings("\n")));
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task A_restart_leaves_a_node_running_that_could_not_start_again()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the scripts are for Linux");
        Publish();
        OwnNodes.MakeDistribution(_folder["rocketmq"]);
        try
        {
            await InstallTwice();
            Assert.Equal(0, (await RunAsync("start.sh", "namesrv-1")).Code);
            File.AppendAllText(_folder["root/etc/rocketmq/rocketmq.env"], "JAVA_HOME=/none\n");
            var revision = FormerFolder.Open(_folder["out"]).Record!.Find("namesrv-1")!.Revision!;

            var (code, output) = await Programs.RunAsync(Host, Prefix, "sh", "restart.sh", "restart", "namesrv-1", revision);

            Assert.Equal(2, code);
            Assert.Contains("it can't read /none/bin/java", output, StringComparison.Ordinal);
            Assert.True(OwnNodes.IsTaken(Port(9876)), "the node was stopped");
        }
        finally
        {
            await RunAsync("stop.sh");
        }
    }

    [Fact]
    public async Task A_folder_without_its_secrets_neither_removes_the_installed_ones_nor_starts_an_open_broker()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the scripts are for Linux");
        Published.To(_folder["out"], ["--topology", "single", "--publish", "hosts", "--hosts", "127.0.0.1", "--image-tag", "4.9.8"],
            static cluster => cluster.WithAuthentication());
        OwnNodes.MakeDistribution(_folder["rocketmq"]);
        var (environment, installed) = (Prefix, _folder["root/etc/rocketmq/secrets.env"]);
        environment["ROCKETMQ_HOME"] = _folder["rocketmq"];
        Assert.Equal(0, (await Programs.RunAsync(Host, environment, "sh", "install.sh")).Code);
        File.Delete(Path.Combine(Host, "secrets.env"));

        Assert.Equal(0, (await RunAsync("install.sh")).Code);
        Assert.True(File.Exists(installed));

        File.Delete(installed);
        Assert.Contains("the nodes have secrets, but there is no", (await RunAsync("install.sh")).Output, StringComparison.Ordinal);
        var node = await Programs.RunAsync(Host, null, "sh", "run-node.sh", "mqbroker", _folder["root/etc/rocketmq/broker-a.properties"]);
        Assert.Contains("asks for accounts", node.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_is_missing_is_told_in_one_line_and_nothing_is_installed()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the scripts are for Linux");
        Publish();
        var environment = Prefix;
        environment["ROCKETMQ_HOME"] = "/nowhere";
        Assert.Equal(
            (2, "install.sh: ROCKETMQ_HOME: there is no /nowhere/bin/mqnamesrv; unpack Apache RocketMQ there or set ROCKETMQ_HOME\n"),
            await Programs.RunAsync(Host, environment, "sh", "install.sh")
        );
        Assert.False(Directory.Exists(_folder["root"]));
        Assert.Equal(
            (2, "start.sh: there is no node 'broker-x' on this host; there are namesrv-1 broker-a proxy \n"),
            await RunAsync("start.sh", "broker-x")
        );
        Assert.Equal(
            (2, $"start.sh: there is no {_folder["root"]}/etc/rocketmq/namesrv-1.conf: run install.sh first\n"),
            await RunAsync("start.sh")
        );
        Assert.Equal((2, "stop.sh: unknown switch '-x' (see --help)\n"), await RunAsync("stop.sh", "-x"));
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task A_taken_port_an_open_store_and_a_node_that_ends_at_once_are_told()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the scripts are for Linux");
        Publish();
        OwnNodes.MakeDistribution(_folder["rocketmq"]);
        File.WriteAllText(_folder["rocketmq/bin/mqbroker"], "echo no Java here; exit 1\n");
        await InstallAsync();
        using (var held = new TcpListener(IPAddress.Loopback, Port(9876)))
        {
            held.Start();
            var (status, said) = await RunAsync("start.sh");
            Assert.Equal(2, status);
            Assert.StartsWith($"start.sh: port {Port(9876)} of namesrv-1 is taken by another process (", said);
            Assert.Contains($", id {Environment.ProcessId}); if that is this node, ", said);
            Assert.Contains($"run 'kill {Environment.ProcessId}' (mqshutdown would end each node", said);
        }

        var store = Directory.CreateDirectory(_folder["root/data/rocketmq/broker-a/store"]).FullName;
        await using (File.Create(Path.Combine(store, "lock")))
        {
            Assert.Equal((2, "start.sh: another process still has the store of broker-a open; wait until it has ended\n"),
                await RunAsync("start.sh", "broker-a"));
        }

        var (code, output) = await RunAsync("start.sh", "broker-a");
        Assert.Equal((1, $"start.sh: broker-a ended at once; see {_folder["root"]}/var/lib/rocketmq/run/broker-a.out\n"), (code, output));
        Assert.Equal("no Java here\n", File.ReadAllText(_folder["root/var/lib/rocketmq/run/broker-a.out"]));
    }

    [Fact]
    public async Task Settings_for_RocketMQ_4_are_not_installed_for_RocketMQ_5()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the scripts are for Linux");
        Publish();
        OwnNodes.MakeDistribution(_folder["rocketmq"]);
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(_folder["rocketmq/lib"]).FullName, "rocketmq-common-5.3.3.jar"), "");
        File.WriteAllText(Path.Combine(Host, "release.txt"), "4.7.0\n");
        var variables = new Dictionary<string, string>(Prefix) { ["ROCKETMQ_HOME"] = _folder["rocketmq"] };

        var (code, output) = await Programs.RunAsync(Host, variables, "sh", "install.sh");

        Assert.Equal(2, code);
        Assert.Contains("these settings are for RocketMQ 4", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("4.9.8", "authenticationEnabled")]
    [InlineData("5.3.3", "aclEnable")]
    public async Task A_release_that_would_ignore_the_accounts_is_refused(string release, string key)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the scripts are for Linux");
        Publish();
        OwnNodes.MakeDistribution(_folder["rocketmq"]);
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(_folder["rocketmq/lib"]).FullName, $"rocketmq-common-{release}.jar"), "");
        File.AppendAllText(Path.Combine(Host, "conf/broker-a.properties"), key + "=true\n");
        Assert.Equal(
            (2, $"install.sh: RocketMQ {release} would ignore the accounts of these settings; publish again with --image-tag {release}\n"),
            await Programs.RunAsync(
                Host, new Dictionary<string, string>(Prefix) { ["ROCKETMQ_HOME"] = _folder["rocketmq"] }, "sh", "install.sh"));
    }

    private void Publish() =>
        Published.To(
            _folder["out"],
            [
                "--topology",
                "single",
                "--publish",
                "hosts",
                "--hosts",
                "127.0.0.1",
                "--port-offset",
                _ports.Offset.ToString(CultureInfo.InvariantCulture),
            ],
            cluster => cluster.WithBrokerSetting("bindAddress", "127.0.0.1").WithBrokerSetting("metricsExporterType", "DISABLE")
        );

    private async Task InstallTwice()
    {
        var first = await InstallAsync();
        Assert.DoesNotContain("unchanged", first, StringComparison.Ordinal);
        var again = await InstallAsync();
        Assert.DoesNotContain("written", again, StringComparison.Ordinal);
        // An admin's heap survives, a changed setting is put right and kept beside.
        File.AppendAllText(_folder["root/etc/rocketmq/rocketmq.env"], "BROKER_JAVA_OPTS=-Xmx1g\n");
        File.AppendAllText(_folder["root/etc/rocketmq/broker-a.properties"], "brokerPermission=4\n");
        var mended = await InstallAsync();
        Assert.Contains("BROKER_JAVA_OPTS=-Xmx1g", File.ReadAllLines(_folder["root/etc/rocketmq/rocketmq.env"]));
        Assert.Contains($"written   {_folder["root/etc/rocketmq/broker-a.properties"]}", mended, StringComparison.Ordinal);
        Assert.Null(Published.Conf(_folder["root/etc/rocketmq/broker-a.properties"]).Get("brokerPermission"));
        Assert.Equal("4", Published.Conf(_folder["root/etc/rocketmq/broker-a.properties.previous"]).Get("brokerPermission"));
        Assert.Equal(
            _folder["root/data/rocketmq/broker-a/store"],
            Published.Conf(_folder["root/etc/rocketmq/broker-a.properties"]).Get("storePathRootDir")
        );
    }

    private async Task StartTwice()
    {
        Assert.Equal((0, $"namesrv-1 listens on {Port(9876)}\nbroker-a listens on {Port(10911)}\n"), await RunAsync("start.sh"));
        Assert.Equal((0, "namesrv-1 runs already\nbroker-a runs already\n"), await RunAsync("start.sh"));
        // What the distribution's scripts were given.
        Assert.Equal(
            $"-Xms1g -Xmx1g -Xmn512m -Duser.home={_folder["root/var/lib/rocketmq"]}\n",
            File.ReadAllText(_folder["rocketmq/mqnamesrv.options"])
        );
        Assert.Equal($"-Xmx1g -Duser.home={_folder["root/var/lib/rocketmq"]}\n", File.ReadAllText(_folder["rocketmq/mqbroker.options"]));
    }

    private async Task SendsAndKeeps()
    {
        await using var connection = RocketMQConnection.Create($"127.0.0.1:{Port(9876)}");
        var broker = $"127.0.0.1:{Port(10911)}";
        await Eventually.TrueAsync("the broker is registered", async () =>
            (await new RocketMQAdmin(connection).GetClusterInfoAsync(TestContext.Current.CancellationToken)).BrokerAddrTable.ContainsKey(
                "broker-a"
            )
        );
        var sent = await new MessageSender(connection).SendAsync(
            broker,
            new MessageQueue("Check", "broker-a", 0),
            new RocketMQMessage { Topic = "Check", Body = "hello"u8.ToArray() },
            TestContext.Current.CancellationToken
        );
        Assert.Equal(SendStatus.Ok, sent.Status);
        Assert.True(Directory.Exists(_folder["root/data/rocketmq/broker-a/store/commitlog"]));
    }

    private async Task<string> InstallAsync()
    {
        var environment = Prefix;
        environment["ROCKETMQ_HOME"] = _folder["rocketmq"];
        var (code, output) = await Programs.RunAsync(Host, environment, "sh", "install.sh");
        Assert.True(code == 0, output);
        return output;
    }

    private Task<(int Code, string Output)> RunAsync(string script, params string[] args) =>
        Programs.RunAsync(Host, Prefix, "sh", [script, .. args]);

    private int Port(int port) => port + _ports.Offset;
}
