using RocketAspire.Protocol.Config;
using RocketAspire.TestSupport;

namespace RocketAspire.Containers.Long.Tests.Publishing;

/// <summary>Machines as network namespaces on one bridge. Each installs the published scripts below a folder of its own.</summary>
internal sealed class TestHosts : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly string _bridge = $"rat{Environment.ProcessId}";
    private readonly string _subnet = $"10.232.{Environment.ProcessId % 250}.";
    private readonly List<string> _hosts = [];
    private bool _hasBridge;

    /// <summary>An unpacked Apache RocketMQ; null: the hosts run our own nodes.</summary>
    public static string? Apache => Environment.GetEnvironmentVariable("ROCKETMQ_HOME");

    public static string? Release => ApacheRelease.Find(Path.GetFileName(Apache ?? ""))?.ToString();

    public IReadOnlyList<string> Addresses => _hosts;

    /// <summary>The folder to publish to.</summary>
    public string Output => _folder["out"];

    public string Distribution => field ??= Apache ?? OwnDistribution();

    /// <summary>With these, <c>rocketmq restart</c> enters a namespace where it would use ssh.</summary>
    public string[] RestartOptions => ["--with", $"ip netns exec {NameOf("{host}")}", "--prefix", _folder["{host}"]];

    public string this[string name] => _folder[name];

    /// <summary>Skips the test on a machine that has no namespaces.</summary>
    public async Task AddAsync(int count)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess, "network namespaces need root on Linux");
        Programs.Need("ip", "it creates network namespaces");
        var (code, refusal) = await Programs.RunAsync("/", null, "ip", "link", "add", _bridge, "type", "bridge");
        Assert.SkipUnless(_hasBridge = code == 0, "this machine allows no bridge: " + refusal);
        await ShellAsync($"ip addr add {_subnet}254/24 dev {_bridge}; ip link set {_bridge} up");
        foreach (var host in Enumerable.Range(1, count).Select(number => _subnet + number))
        {
            await ShellAsync($"""
                ip netns add {NameOf(host)}
                ip link add {LinkOf(host)} master {_bridge} up type veth peer name eth0 netns {NameOf(host)}
                ip -n {NameOf(host)} addr add {host}/24 dev eth0
                ip -n {NameOf(host)} link set eth0 up
                ip -n {NameOf(host)} link set lo up
                """);
            _hosts.Add(host);
        }
    }

    public async Task InstallAsync()
    {
        foreach (var host in _hosts) await OnAsync(host, $"ROCKETMQ_HOME={Distribution} sh install.sh");
    }

    /// <summary>Runs a script in the host's published folder, if there is one.</summary>
    public Task<string> OnAsync(string host, string script) => PublishedShop.RunAsync(
        Directory.Exists($"{Output}/{host}") ? $"{Output}/{host}" : "/", new() { ["PREFIX"] = _folder[host] },
        "ip", "netns", "exec", NameOf(host), "sh", "-c", script);

    /// <summary>A host without power says nothing, also to open connections.</summary>
    public Task LosePowerAsync(string host) => ShellAsync($"ip link set {LinkOf(host)} down; {Kill(host)}");

    public Task RestorePowerAsync(string host) => ShellAsync($"ip link set {LinkOf(host)} up");

    public async ValueTask DisposeAsync()
    {
        foreach (var host in _hosts) await ShellAsync($"{Kill(host)}; ip link delete {LinkOf(host)}; ip netns delete {NameOf(host)}");
        if (_hasBridge) await ShellAsync($"ip link delete {_bridge}");
        foreach (var file in Directory.GetFiles(_folder.Path, "*.out", SearchOption.AllDirectories))
            TestContext.Current.TestOutputHelper!.WriteLine(string.Join('\n', File.ReadLines(file).TakeLast(10).Prepend(file)));
        _folder.Dispose();
    }

    private static Task<string> ShellAsync(string script) => PublishedShop.RunAsync("/", null, "sh", "-ec", script);

    public string NameOf(string host) => $"{_bridge}-{host}";

    /// <summary>The name of a link has at most 15 characters.</summary>
    private string LinkOf(string host) => $"{_bridge}h{host[_subnet.Length..]}";

    private string Kill(string host) =>
        $"while pids=$(ip netns pids {NameOf(host)}) && [ -n \"$pids\" ]; do kill -s KILL $pids 2>/dev/null || true; done";

    /// <summary>Launchers that start our own nodes, which listen on all addresses of their namespace.</summary>
    public string OwnDistribution()
    {
        var bin = Directory.CreateDirectory(_folder["rocketmq/bin"]).FullName;
        foreach (var command in (string[])["namesrv", "broker", "proxy", "admin"])
        {
            var server = Checkout.Program("src/RocketAspire.Server");
            var words = command == "proxy" ? "proxy --listen 0.0.0.0:8081" : command;
            File.WriteAllText(Path.Combine(bin, "mq" + command), $"DOTNET_RUNNING_IN_CONTAINER=true exec '{server}' {words} \"$@\"\n");
        }

        return _folder["rocketmq"];
    }
}
