using System.Text.RegularExpressions;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.TestSupport;

namespace RocketAspire.Containers.Long.Tests.Publishing.Life;

/// <summary>Three hosts. The first two run the 2M2S, which may be the reference deployment, started by hand.</summary>
internal abstract partial class HostsSite(ProgressLog log) : Site(log)
{
    private const string Reference = "tests/RocketAspire.Clusters.Tests/Reference/2m-2s-sync";

    /// <summary>The operator's own folder on a host.</summary>
    private const string ByHand = "$PREFIX/srv/by-hand";

    public override string Output => Hosts.Output;

    public override string NameServers => $"{Hosts.Addresses[0]}:9876;{Hosts.Addresses[1]}:9876";

    public TestHosts Hosts { get; } = new();

    /// <summary>The folder of the present release, as the hosts see it.</summary>
    protected abstract string Distribution { get; }

    public override string[] PublishSwitches(bool hasThirdHost) =>
        ["--publish", "hosts", "--hosts", string.Join(',', Hosts.Addresses.Take(hasThirdHost ? 3 : 2))];

    public async Task StartByHandAsync()
    {
        var folders = Directory.GetDirectories(Path.Combine(Checkout.Root, Reference)).Order().Zip(Hosts.Addresses).ToList();
        foreach (var (index, (_, host)) in folders.Index())
            await StartAsync(host, $"namesrv-{index + 1}", "mqnamesrv", "listenPort=9876");
        foreach (var (folder, host) in folders)
        {
            foreach (var file in Directory.GetFiles(folder))
            {
                var settings = folders.Aggregate(
                    await File.ReadAllTextAsync(file, Ct),
                    static (text, pair) => text.Replace(Path.GetFileName(pair.First), pair.Second, StringComparison.Ordinal));
                settings = settings.Replace("/data/", "$PREFIX/data/", StringComparison.Ordinal);
                await StartAsync(host, Path.GetFileNameWithoutExtension(file), "mqbroker", settings);
            }
        }
    }

    /// <summary>Runs a restart, and stops each node that it names as started by hand. Repeats a restart that has ended there.</summary>
    public async Task TakeOverAsync(string[] restart)
    {
        var stops = new Dictionary<string, Task>();
        while (true)
        {
            var before = stops.Count;
            var (code, output) = await ToolAsync(restart, line =>
            {
                var advice = Foreign().Match(line);
                var node = advice.Groups["node"].Value;
                if (advice.Success && !stops.ContainsKey(node))
                    stops[node] = StopByHandAsync(Record.Find(node)!, advice.Groups["command"].Value);
            });
            await Task.WhenAll(stops.Values);
            if (code == 0) break;
            Assert.True(stops.Count > before, output);
        }

        Assert.Equal(Record.Active.Count(), stops.Count);
    }

    public override Task RemoveAsync(RecordedNode node) => OnAsync(node.Host, $"sh stop.sh {node.Name}");

    public override ValueTask DisposeAsync() => Hosts.DisposeAsync();

    /// <summary>Runs a script as root, in the host's published folder if there is one.</summary>
    protected abstract Task<string> OnAsync(string host, string script);

    /// <param name="command">What the restart has told the operator to run after the stop.</param>
    private Task<string> StopByHandAsync(RecordedNode node, string command) => OnAsync(node.Host, $"""
        pid=$(cat {ByHand}/{node.Name}.pid)
        kill -s TERM -- -$pid
        while kill -s 0 -- -$pid 2>/dev/null; do sleep 0.1; done
        {command}
        """);

    private Task<string> StartAsync(string host, string node, string launcher, string settings) => OnAsync(host, $"""
        mkdir -p {ByHand}
        cat >{ByHand}/{node}.properties <<END
        {settings}
        END
        export HOME={ByHand} ROCKETMQ_HOME={Distribution} JAVA_OPT_EXT="{ClusterLife.Heap} -Xmn64m -Duser.home={ByHand}"
        export JDK_JAVA_OPTIONS="$(printf -- '--add-opens=java.base/%s=ALL-UNNAMED ' java.lang java.nio sun.nio.ch jdk.internal.ref)"
        setsid sh $ROCKETMQ_HOME/bin/{launcher} -c {ByHand}/{node}.properties >{ByHand}/{node}.out 2>&1 </dev/null &
        echo $! >{ByHand}/{node}.pid
        """);

    [GeneratedRegex(@"port \d+ of (?<node>\S+) is taken(.*and then run: (?<command>[^;]+))?")]
    private static partial Regex Foreign();
}
