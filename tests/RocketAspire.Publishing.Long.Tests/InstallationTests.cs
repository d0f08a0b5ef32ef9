using RocketAspire.Client;
using RocketAspire.Clusters.Settings;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Publishing.Tests.Hosts;
using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Long.Tests;

public sealed class InstallationTests : HostScriptsCase
{
    [Fact]
    public async Task Installing_starting_and_stopping_twice_does_it_once()
    {
        Publish();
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
        Assert.True(PortCheck.IsFree(Port(10911)) && PortCheck.IsFree(Port(9876)), "a stopped node still listens");
    }

    [Fact]
    public async Task An_installation_under_a_tight_umask_leaves_its_folders_open_and_repairs_an_earlier_one()
    {
        Publish();
        const string Script = """
            umask 027
            mkdir -p "$PREFIX/etc" "$PREFIX/data/rocketmq" "$PREFIX/etc/rocketmq" && chmod 755 "$PREFIX" "$PREFIX/etc"
            sh install.sh >/dev/null && cd "$PREFIX" && find . -type d ! -perm -o+x
            """;

        Assert.Equal((0, "./data/rocketmq\n"), await Programs.RunAsync(Host, PrefixAndHome, "sh", "-c", Script.ReplaceLineEndings("\n")));
    }

    [Fact]
    public async Task A_restart_leaves_a_node_running_that_could_not_start_again()
    {
        Publish();
        try
        {
            await InstallTwice();
            Assert.Equal(0, (await RunAsync("start.sh", "namesrv-1")).Code);
            File.AppendAllText(Folder["root/etc/rocketmq/rocketmq.env"], "JAVA_HOME=/none\n");
            var revision = FormerFolder.Open(Folder["out"]).Record!.Find("namesrv-1")!.Revision!;

            var (code, output) = await Programs.RunAsync(Host, Prefix, "sh", "restart.sh", "restart", "namesrv-1", revision);

            Assert.Equal(2, code);
            Assert.Contains("it can't read /none/bin/java", output, StringComparison.Ordinal);
            Assert.False(PortCheck.IsFree(Port(9876)), "the node was stopped");
        }
        finally
        {
            await RunAsync("stop.sh");
        }
    }

    [Fact]
    public async Task What_is_missing_is_told_in_one_line_and_nothing_is_installed()
    {
        Publish();
        var environment = Prefix;
        environment["ROCKETMQ_HOME"] = "/nowhere";
        Assert.Equal(
            (2, "install.sh: ROCKETMQ_HOME: there is no /nowhere/bin/mqnamesrv; unpack Apache RocketMQ there or set ROCKETMQ_HOME\n"),
            await Programs.RunAsync(Host, environment, "sh", "install.sh")
        );
        Assert.False(Directory.Exists(Folder["root"]));
        Assert.Equal(
            (2, "start.sh: there is no node 'broker-x' on this host; there are namesrv-1 broker-a proxy \n"),
            await RunAsync("start.sh", "broker-x")
        );
        Assert.Equal(
            (2, $"start.sh: there is no {Folder["root"]}/etc/rocketmq/namesrv-1.conf: run install.sh first\n"),
            await RunAsync("start.sh")
        );
        Assert.Equal((2, "stop.sh: unknown switch '-x' (see --help)\n"), await RunAsync("stop.sh", "-x"));
    }

    [Fact]
    public async Task Settings_for_RocketMQ_4_are_not_installed_for_RocketMQ_5()
    {
        Publish();
        Folder.Write("rocketmq/lib/rocketmq-common-5.3.3.jar");
        File.WriteAllText(Path.Combine(Host, "release.txt"), "4.7.0\n");
        var (code, output) = await Programs.RunAsync(Host, PrefixAndHome, "sh", "install.sh");

        Assert.Equal(2, code);
        Assert.Contains("these settings are for RocketMQ 4", output, StringComparison.Ordinal);
    }

    private async Task InstallTwice()
    {
        var first = await InstallAsync();
        Assert.DoesNotContain("unchanged", first, StringComparison.Ordinal);
        var again = await InstallAsync();
        Assert.DoesNotContain("written", again, StringComparison.Ordinal);
        // An admin's heap survives, a changed setting is put right and kept beside.
        File.AppendAllText(Folder["root/etc/rocketmq/rocketmq.env"], "BROKER_JAVA_OPTS=-Xmx1g\n");
        File.AppendAllText(Folder["root/etc/rocketmq/broker-a.properties"], "brokerPermission=4\n");
        var mended = await InstallAsync();
        Assert.Contains("BROKER_JAVA_OPTS=-Xmx1g", File.ReadAllLines(Folder["root/etc/rocketmq/rocketmq.env"]));
        Assert.Contains($"written   {Folder["root/etc/rocketmq/broker-a.properties"]}", mended, StringComparison.Ordinal);
        Assert.Null(Published.Conf(Folder["root/etc/rocketmq/broker-a.properties"]).Get("brokerPermission"));
        Assert.Equal("4", Published.Conf(Folder["root/etc/rocketmq/broker-a.properties.previous"]).Get("brokerPermission"));
        Assert.Equal(
            Folder["root/data/rocketmq/broker-a/store"],
            Published.Conf(Folder["root/etc/rocketmq/broker-a.properties"]).Get("storePathRootDir")
        );
    }

    private async Task StartTwice()
    {
        Assert.Equal((0, $"namesrv-1 listens on {Port(9876)}\nbroker-a listens on {Port(10911)}\n"), await RunAsync("start.sh"));
        Assert.Equal((0, "namesrv-1 runs already\nbroker-a runs already\n"), await RunAsync("start.sh"));
        // What the distribution's scripts were given.
        Assert.Equal(
            $"-XX:+ExitOnOutOfMemoryError -Xms1g -Xmx1g -Xmn512m -Duser.home={Folder["root/var/lib/rocketmq"]}\n",
            File.ReadAllText(Folder["rocketmq/mqnamesrv.options"])
        );
        Assert.Equal(
            $"-XX:+ExitOnOutOfMemoryError -Xmx1g -Duser.home={Folder["root/var/lib/rocketmq"]}\n",
            File.ReadAllText(Folder["rocketmq/mqbroker.options"]));
    }

    private async Task SendsAndKeeps()
    {
        var secrets = FormerFolder.Open(Folder["out"]).Secrets;
        await using var connection = new RocketMQConnection(new()
        {
            NameServers = [$"127.0.0.1:{Port(9876)}"],
            Credentials = new(secrets["ROCKETMQ_NODES_KEY"], secrets["ROCKETMQ_NODES_SECRET"]),
        });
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
        Assert.True(Directory.Exists(Folder["root/data/rocketmq/broker-a/store/commitlog"]));
    }
}
