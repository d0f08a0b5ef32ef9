using RocketAspire.Clusters.Topology;
using RocketAspire.Publishing.Tests.Renewal;
using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Tests.Guard;

/// <summary>The published scripts of a master's host, with a launcher that leaves a file and ends.</summary>
public sealed class GuardedHostTests : IAsyncLifetime
{
    private const string Refusal = "start.sh: broker-a has an empty store, and its slave broker-a-s has messages that a start would lose; "
        + "run rocketmq recover FOLDER broker-a\n";

    private readonly TemporaryFolder _folder = new();
    private readonly StandInReplica _slave = new();

    private bool IsLaunched => File.Exists(_folder["launched"]);

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        if (Directory.Exists(_folder["root"])) await RunAsync("stop.sh");
        _slave.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_new_master_waits_in_the_background_and_starts_after_its_slave()
    {
        await InstallAsync();

        var first = await RunAsync("start.sh", "broker-a");
        Assert.Equal(0, first.Code);
        Assert.EndsWith($"no answer yet from broker-a-s at 127.0.0.1:{_slave.Port}\n", first.Output, StringComparison.Ordinal);
        Assert.Equal(first, await RunAsync("start.sh", "broker-a"));
        Assert.Equal((0, "broker-a is stopped\n"), await RunAsync("stop.sh", "broker-a"));
        Assert.Equal(first, await RunAsync("start.sh", "broker-a"));
        Assert.False(IsLaunched);

        _slave.Listen();

        await Eventually.TrueAsync("the master starts", () => IsLaunched);
    }

    [Fact]
    public async Task The_switch_overrides_a_refusal_once_and_only_for_its_group()
    {
        await InstallAsync();
        _slave.Log = new byte[100];
        _slave.Listen();
        Assert.Equal((2, Refusal), await RunAsync("start.sh", "broker-a"));
        Assert.Equal((2, "start.sh: --start-empty takes the name of one group\n"), await RunAsync("start.sh", "--start-empty"));
        Assert.Equal((2, "start.sh: --start-empty: none of these nodes is a master of broker-b with slaves\n"),
            await RunAsync("start.sh", "--start-empty", "broker-b"));
        Assert.False(IsLaunched);

        await RunAsync("start.sh", "--start-empty", "broker-a", "broker-a");

        Assert.True(IsLaunched);
        Assert.Equal((2, Refusal), await RunAsync("start.sh", "broker-a"));
    }

    [Fact]
    public async Task A_partial_copy_ends_the_node_with_the_code_after_which_systemd_gives_up()
    {
        await InstallAsync();
        _folder.Write("root/data/rocketmq/broker-a/store/recovering");

        var overridden = await RunAsync("start.sh", "--start-empty", "broker-a", "broker-a");
        var (code, _) = await RunAsync("run-node.sh", "mqbroker", _folder["root/etc/rocketmq/broker-a.properties"]);

        Assert.StartsWith("start.sh: the store of broker-a is a partial copy", overridden.Output, StringComparison.Ordinal);
        Assert.Contains($"RestartPreventExitStatus={code}", File.ReadAllLines(_folder["out/127.0.0.2/systemd/rocketmq-broker-a.service"]));
        Assert.False(IsLaunched);
    }

    private async Task InstallAsync()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the scripts are for Linux");
        BrokerSetting[] ports = [new("broker-a-s", "haListenPort", $"{_slave.Port}")];
        var publisher = new PlanPublisher(_folder["out"], "hosts") { Hosts = "127.0.0.2,127.0.0.1" };
        publisher.Publish(PlanPublisher.Usual with { Settings = [.. ports] }, "image-tag=5.3.3", $"port-offset={FreePorts.Next() - 10911}");
        _folder.Write(GuardedContainer.Jar);
        _folder.Write("bin/mqnamesrv");
        _folder.Write("bin/mqbroker", "touch \"$ROCKETMQ_HOME/launched\"");
        Assert.Equal(0, (await RunAsync("install.sh")).Code);
    }

    private Task<(int Code, string Output)> RunAsync(params string[] words)
    {
        var variables = new Dictionary<string, string> { ["PREFIX"] = _folder["root"], ["ROCKETMQ_HOME"] = _folder.Path };
        return Programs.RunAsync(_folder["out/127.0.0.2"], variables, "sh", words);
    }
}
