using RocketAspire.Protocol.Config;
using RocketAspire.TestSupport;

using static RocketAspire.Containers.Tests.Publishing.PublishedShop;

namespace RocketAspire.Containers.Tests.Publishing;

/// <summary>The published scripts, each host in a network namespace. With <c>ROCKETMQ_HOME</c> they run Apache RocketMQ.</summary>
public sealed class HostsRunTests : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly string _bridge = $"rat{Environment.ProcessId}";
    private readonly string _subnet = $"10.232.{Environment.ProcessId % 250}.";
    private readonly List<string> _hosts = [];

    [Theory]
    [InlineData("dledger", 3)]
    [InlineData("2m-2s-sync", 4, Traits = ["Run", "Full"])]
    [InlineData("2m-2s-sync", 2, Traits = ["Run", "Full"])]
    [InlineData("controller", 3, Traits = ["Run", "Full"])]
    public async Task Services_send_and_receive_on_declared_topics_while_a_host_is_lost(string topology, int count)
    {
        var apache = Environment.GetEnvironmentVariable("ROCKETMQ_HOME");
        Assert.SkipWhen(topology == "controller" && apache is null, "the published controller is Apache's: set ROCKETMQ_HOME");
        Assert.SkipWhen(count == 2 && apache is null, "only Apache's master acknowledges without its slave: set ROCKETMQ_HOME");
        Assert.SkipUnless(OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess, "network namespaces need root on Linux");
        Programs.Need("ip", "it creates network namespaces");
        var (code, refusal) = await Programs.RunAsync("/", null, "ip", "link", "add", _bridge, "type", "bridge");
        Assert.SkipWhen(code != 0, "this machine allows no bridge: " + refusal);
        await ShellAsync($"ip addr add {_subnet}254/24 dev {_bridge}; ip link set {_bridge} up");
        for (var number = 1; number <= count; number++) await AddHostAsync(_subnet + number);
        var home = apache ?? OwnDistribution();
        string[] release = ApacheRelease.Find(Path.GetFileName(home)) is { } known ? ["--image-tag", known.ToString()] : [];
        Publish(_folder["out"], ["--publish", "hosts", "--topology", topology, "--hosts", string.Join(',', _hosts), .. release]);
        foreach (var host in _hosts) await OnAsync(host, $"ROCKETMQ_HOME={home} sh install.sh");
        await Task.WhenAll(_hosts.Select(host => OnAsync(host, "sh start.sh")));
        // The second run finds each topic, group and user.
        for (var run = 0; run < 2; run++) await OnAsync(_hosts[0], "sh setup.sh");
        var nameServers = _hosts.Where(host => Directory.GetFiles(_folder[$"out/{host}/conf"], "namesrv-*").Length > 0);

        await AssertSurvivesAsync(string.Join(';', nameServers.Select(static host => host + ":9876")), async host =>
        {
            // A host without power says nothing, also to open connections.
            await ShellAsync($"ip link set {NameOf(host)} down; {Kill(host)}");
            return async () =>
            {
                await ShellAsync($"ip link set {NameOf(host)} up");
                await OnAsync(host, "sh start.sh");
            };
        });
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var host in _hosts) await ShellAsync($"{Kill(host)}; ip link delete {NameOf(host)}; ip netns delete {NameOf(host)}");
        if (_hosts.Count > 0) await ShellAsync($"ip link delete {_bridge}");
        if (TestContext.Current.TestState?.Result == TestResult.Failed)
        {
            foreach (var file in Directory.GetFiles(_folder.Path, "*.out", SearchOption.AllDirectories))
                TestContext.Current.TestOutputHelper!.WriteLine(string.Join('\n', File.ReadLines(file).TakeLast(10).Prepend(file)));
        }

        _folder.Dispose();
    }

    private static Task<string> ShellAsync(string script) => RunAsync("/", null, "sh", "-ec", script);

    private string NameOf(string host) => $"{_bridge}h{host[_subnet.Length..]}";

    private string Kill(string host) =>
        $"while pids=$(ip netns pids {NameOf(host)}) && [ -n \"$pids\" ]; do kill -s KILL $pids 2>/dev/null || true; done";

    private async Task AddHostAsync(string host)
    {
        var name = NameOf(host);
        await ShellAsync($"""
            ip netns add {name}
            ip link add {name} master {_bridge} up type veth peer name eth0 netns {name}
            ip -n {name} addr add {host}/24 dev eth0
            ip -n {name} link set eth0 up
            ip -n {name} link set lo up
            """);
        _hosts.Add(host);
    }

    private Task<string> OnAsync(string host, string script) => RunAsync(
        _folder["out/" + host], new() { ["PREFIX"] = _folder[host] }, "ip", "netns", "exec", NameOf(host), "sh", "-c", script);

    /// <summary>Launchers that start our own nodes, which listen on all addresses of their namespace.</summary>
    private string OwnDistribution()
    {
        var bin = Directory.CreateDirectory(_folder["rocketmq/bin"]).FullName;
        foreach (var command in (string[])["namesrv", "broker", "proxy", "admin"])
        {
            var server = Checkout.Program("src/RocketAspire.Server");
            File.WriteAllText(Path.Combine(bin, "mq" + command), $"DOTNET_RUNNING_IN_CONTAINER=true exec '{server}' {command} \"$@\"\n");
        }

        return _folder["rocketmq"];
    }
}
