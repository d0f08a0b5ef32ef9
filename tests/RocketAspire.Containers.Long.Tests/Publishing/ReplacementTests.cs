using System.Text.RegularExpressions;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;
using RocketAspire.TestSupport;
using static RocketAspire.Containers.Long.Tests.Publishing.PublishedShop;

namespace RocketAspire.Containers.Long.Tests.Publishing;

/// <summary>The steps of docs/production.md under load. With <c>ROCKETMQ_HOME</c> the hosts run Apache RocketMQ.</summary>
public sealed partial class ReplacementTests : IAsyncDisposable
{
    private static readonly string[] OldGroups = ["broker-a", "broker-b"];

    private readonly TestHosts _hosts = new();
    private readonly SteadyOrders _orders = new();
    private bool _hasControllers;

    private string NameServers => $"{_hosts.Addresses[0]}:9876;{_hosts.Addresses[1]}:9876";

    [Theory]
    [InlineData("dledger")]
    [InlineData("controller", Explicit = true)]
    public async Task A_hand_written_2M2S_becomes_a_group_that_elects_without_losing_an_order(string kind)
    {
        _hasControllers = kind == "controller";
        Assert.SkipWhen(_hasControllers && TestHosts.Apache is null, "the published controller is Apache's: set ROCKETMQ_HOME");
        await _hosts.AddAsync(3);
        await StartByHandAsync();
        string[] release = TestHosts.Release is { } known ? ["--release", known] : [];
        Assert.Equal(0, (await ToolAsync("adopt", _hosts["by-hand"], ["--output-path", _hosts.Output, .. release])).Code);
        await Eventually.TrueAsync("the adopted cluster", async () => (await ToolAsync("verify", _hosts.Output)).Code == 0,
            TimeSpan.FromMinutes(5));
        Assert.Equal(0, (await ToolAsync("topic create", SteadyOrders.Topic, "-n", NameServers, "--timeout", "30")).Code);
        await _orders.StartAsync(NameServers);
        await _orders.MoreAsync();

        Publish(hasOldGroups: true, keptHours: 120);
        await VerifyAsync(1, "broker-c-n2 at");
        await TakeOverAsync();
        await _hosts.OnAsync(_hosts.Addresses[2], "sh setup.sh");
        await VerifyAsync(0, "leads broker-c");

        Assert.Throws<RocketMQSettingException>(() => Publish(hasOldGroups: false, keptHours: 120));
        var drains = await Task.WhenAll(
            OldGroups.Select(group => ToolAsync("broker drain", group, "-n", NameServers, "--wait", "10m", "--timeout", "30")));
        Assert.All(drains, static drain => Assert.Equal(0, drain.Code));
        await VerifyAsync(0, "is being drained");
        Publish(hasOldGroups: false, keptHours: 120, "--drained", string.Join(',', OldGroups));
        await _hosts.InstallAsync();
        await _hosts.OnAsync(_hosts.Addresses[0], "sh stop.sh broker-a broker-b-s");
        await _hosts.OnAsync(_hosts.Addresses[1], "sh stop.sh broker-b broker-a-s");
        await VerifyAsync(0, "leads broker-c");

        Publish(hasOldGroups: false, keptHours: 96);
        await VerifyAsync(1, "fileReservedTime of broker-c-n0 is 120, and the record has 96");
        await RestartAsync(1, "run install.sh");
        await _hosts.InstallAsync();
        await RestartAsync(0, "3 restarted");
        var leader = Leader().Match(await VerifyAsync(0, "leads broker-c")).Groups[1].Value;

        await _orders.MoreAsync();
        await _hosts.OnAsync(HostOf(leader), $"kill -s KILL -- -$(cat $PREFIX/var/lib/rocketmq/run/{leader}.pid)");
        await VerifyAsync(1, $"{leader} at");
        await _orders.MoreAsync();
        await RestartAsync(0, "0 restarted");
        await VerifyAsync(0, "leads broker-c");
        await _orders.AssertNoneIsLostAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _orders.DisposeAsync();
        await _hosts.DisposeAsync();
    }

    private string HostOf(string node) => _hosts.Addresses.First(host => File.ReadLines($"{_hosts.Output}/{host}/nodes.txt")
        .Any(line => line.StartsWith(node + " ", StringComparison.Ordinal)));

    private void Publish(bool hasOldGroups, int keptHours, params string[] switches)
    {
        var builder = DistributedApplicationTestingBuilder.Create(
            ["--publish", "hosts", "--output-path", _hosts.Output, "--heap", "-Xms128m -Xmx512m", .. switches]);
        var cluster = builder.AddRocketMQ("rocketmq").WithNameServers(3)
            .WithBrokerSetting("maxMessageSize", "65536").WithBrokerSetting("fileReservedTime", $"{keptHours}")
            .PublishAs(PublishTarget.Hosts, [.. _hosts.Addresses]);
        _ = _hasControllers ? cluster.WithController("broker-c", 3) : cluster.WithDLedger("broker-c", 3);
        foreach (var group in hasOldGroups ? OldGroups : []) cluster.WithMasterSlaveGroup(group, 1, Replication.Sync);
        cluster.AddTopic("orders", SteadyOrders.Topic);
        var said = new StringWriter();
        Assert.True(PublishCommand.Run(builder, static path => path, said));
        TestContext.Current.TestOutputHelper!.WriteLine(said.ToString());
    }

    /// <summary>The reference deployment, with the addresses of the namespaces and with folders of the test.</summary>
    private async Task StartByHandAsync()
    {
        var reference = Directory.GetDirectories(Path.Combine(Checkout.Root, "tests/RocketAspire.Clusters.Tests/Reference/2m-2s-sync"))
            .Order().ToList();
        foreach (var (source, host) in reference.Zip(_hosts.Addresses))
        {
            var folder = Directory.CreateDirectory(_hosts["by-hand/" + host]).FullName;
            await File.WriteAllTextAsync($"{folder}/namesrv.conf", $"kvConfigPath={_hosts[host]}/old/kvConfig.json\n",
                Ct);
            await StartAsync(host, $"namesrv-{reference.IndexOf(source) + 1}", "mqnamesrv", $"{folder}/namesrv.conf");
            foreach (var file in Directory.GetFiles(source))
            {
                var text = reference.Zip(_hosts.Addresses).Aggregate(
                    await File.ReadAllTextAsync(file, Ct),
                    static (all, pair) => all.Replace(Path.GetFileName(pair.First), pair.Second, StringComparison.Ordinal));
                var copy = Path.Combine(folder, Path.GetFileName(file));
                await File.WriteAllTextAsync(copy, text.Replace("/data/rocketmq", _hosts[host] + "/old"),
                    Ct);
                await StartAsync(host, Path.GetFileNameWithoutExtension(file), "mqbroker", copy);
            }
        }

        Task StartAsync(string host, string node, string launcher, string file) => _hosts.OnAsync(host, $"""
            mkdir -p $PREFIX
            export ROCKETMQ_HOME={_hosts.Distribution} JAVA_OPT_EXT="-Xms128m -Xmx512m -Xmn64m -Duser.home=$PREFIX"
            export JDK_JAVA_OPTIONS="$(printf -- '--add-opens=java.base/%s=ALL-UNNAMED ' java.lang java.nio sun.nio.ch jdk.internal.ref)"
            setsid sh $ROCKETMQ_HOME/bin/{launcher} -c {file} >$PREFIX/{node}.out 2>&1 </dev/null &
            echo $! >$PREFIX/{node}.pid
            """);
    }

    /// <summary>The restart names each node that was started by hand. The operator stops that one, and the restart continues.</summary>
    private async Task TakeOverAsync()
    {
        await _hosts.InstallAsync();
        var order = new List<string>();
        while (await ToolAsync("restart", _hosts.Output, [.. _hosts.RestartOptions, "--route-poll", "0"]) is (not 0, var said))
        {
            var node = Foreign().Match(said).Groups[1].Value;
            Assert.True(node.Length > 0 && !order.Contains(node), said);
            order.Add(node);
            await _hosts.OnAsync(HostOf(node),
                $"pid=$(cat $PREFIX/{node}.pid); kill -s TERM -- -$pid; while kill -s 0 -- -$pid 2>/dev/null; do sleep 0.2; done");
        }

        Assert.Equal(["namesrv-1", "namesrv-2", "broker-a-s", "broker-a", "broker-b-s", "broker-b"], order);
    }

    private async Task RestartAsync(int code, string words)
    {
        var run = await ToolAsync("restart", _hosts.Output, [.. _hosts.RestartOptions, "--route-poll", "0"]);
        Assert.True(run.Code == code && run.Output.Contains(words, StringComparison.Ordinal), run.Output);
    }

    private async Task<string> VerifyAsync(int code, string words)
    {
        var run = await ToolAsync("verify", _hosts.Output, _hosts.RestartOptions);
        Assert.True(run.Code == code && run.Output.Contains(words, StringComparison.Ordinal), run.Output);
        return run.Output;
    }

    [GeneratedRegex(@"(\S+) leads broker-c")]
    private static partial Regex Leader();

    [GeneratedRegex(@"port \d+ of (\S+) is taken")]
    private static partial Regex Foreign();
}
