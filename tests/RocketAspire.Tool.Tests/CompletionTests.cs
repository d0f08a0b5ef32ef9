using System.Diagnostics;
using RocketAspire.Client;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary>Each process that reaches a name server can register a broker, so a shell must not run a name from the cluster.</summary>
public sealed class CompletionTests
{
    [Theory]
    [InlineData("", "broker-a.1_%|华东")]
    [InlineData("--y", "")]
    public async Task Only_names_that_every_shell_takes_literally_are_offered(string typed, string expected)
    {
        string[] names =
        [
            "broker-a.1_%", "华东", "", "--yes", "b$(id)", "b`id`", "b|id", "b;id", "b&id", "b>c", "b c", "b\nid", "b\n", "b*",
            "b'", "b\"", "b‘", "b(id)", "b{c,d}", "b!!", "b\\", "b\u001b[31m", "@b", "~b", "=b",
        ];
        var cluster = new ClusterInfo();
        foreach (var name in names)
            cluster.BrokerAddrTable[name] = new() { Cluster = "c", BrokerName = name, BrokerAddrs = new() { [0] = "127.0.0.1:9" } };
        await using var stubs = new StubCluster();
        var address = await stubs.ServeAsync(
            (RequestCode.GetBrokerClusterInfo, request => request.CreateResponse(0, body: cluster.Encode(quoteKeys: true))));

        // On a busy machine, completion gives up before the name server answers.
        await Eventually.TrueAsync("names", async () => (await OfferedAsync(address, "")).Length > 0);
        var offered = "";
        await Eventually.TrueAsync("the answer", async () => (offered = await OfferedAsync(address, typed)).Length > 0 || expected == "");
        Assert.Equal(expected, offered);
    }

    [Fact]
    public async Task The_script_for_bash_runs_no_offered_text_and_quotes_what_it_inserts()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no bash");
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder["b-file"], "", Ct);
        await File.WriteAllTextAsync(
            folder["complete.sh"],
            (await ToolRun.OfAsync("completion", "bash")).Output + """
                rocketmq() { printf '%s\n' 'b$(touch ran)' 'b|touch ran' 'b*' broker-a other; }
                COMP_LINE='rocketmq broker show b' COMP_POINT=22 COMP_WORDS=(rocketmq broker show b) COMP_CWORD=3
                _rocketmq
                for inserted in "${COMPREPLY[@]}"; do eval "printf '%s\n' $inserted"; done
                """,
            Ct);

        var start = new ProcessStartInfo("bash", ["complete.sh"]) { WorkingDirectory = folder.Path };
        var (_, arguments, _) = await RunningProgram.RunAsync(start, TimeSpan.FromMinutes(1), Ct);
        Assert.False(File.Exists(folder["ran"]), "bash ran a name");
        Assert.Equal("b$(touch ran)\nb|touch ran\nb*\nbroker-a\n", arguments);
    }

    private static async Task<string> OfferedAsync(string nameServer, string typed)
    {
        var line = $"rocketmq broker show {typed}";
        var run = await ToolRun.OfAsync(
            host => host with { Variable = name => name == "NAMESRV_ADDR" ? nameServer : null }, $"[suggest:{line.Length}]", line);
        return run.Output.Trim().ReplaceLineEndings("|");
    }
}
