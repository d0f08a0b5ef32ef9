using System.Text.RegularExpressions;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.AppHost.Long.Tests;

/// <summary>The first minutes of a user who follows README.</summary>
public sealed partial class FirstRunTests
{
    private static readonly TimeSpan BuildLimit = TimeSpan.FromMinutes(10);

    private static readonly Dictionary<string, string> NoSettings = [];

    [Fact]
    public async Task The_next_step_sends_and_receives_a_message_and_its_link_shows_it()
    {
        await using var host = AppHostProcess.Start("--dashboard", "false", "--proxy", "false", "--port-offset", "auto");
        await host.SaidAsync("Ctrl+C stops the cluster");
        Assert.Contains($"dotnet run --project samples/Hello -- \"{host.NameServers}\"", host.Output, StringComparison.Ordinal);

        var (code, output) = await Programs.RunAsync(Checkout.Root, NoSettings, Checkout.Program("samples/Hello"), host.NameServers);

        Assert.True(code == 0, output);
        var id = SentAndReceived().Match(output).Groups["id"].Value;
        Assert.NotEmpty(id);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await Eventually.TrueAsync("the console to start", () => ConsoleLine().IsMatch(host.Output), BuildLimit);
        var link = new Uri(Link().Match(host.Output).Value);
        var page = "";
        // The console sends its page without results when a search takes over two seconds, and a browser then searches again.
        await Eventually.TrueAsync(
            "a page whose search has ended",
            async () =>
            {
                page = await http.GetStringAsync(link, TestContext.Current.CancellationToken);
                return !UnfinishedSearch().IsMatch(page);
            },
            TimeSpan.FromMinutes(2));
        Assert.True(page.Contains(id, StringComparison.Ordinal), page);
        Assert.Equal(0, await host.InterruptAsync());
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task A_fresh_clone_tells_of_its_build_and_builds_console_and_sample_only_when_they_start()
    {
        using var folder = new TemporaryFolder();
        var clone = folder["my 程序"];
        Assert.Equal(0, (await Programs.RunAsync(folder.Path, NoSettings, "git", "clone", "--quiet", Checkout.Root, clone)).Code);
        string[] help = ["run", "--project", "RocketAspire.AppHost", "--", "--help"];

        var first = await Programs.RunAsync(BuildLimit, clone, NoSettings, "dotnet", help);
        var second = await Programs.RunAsync(BuildLimit, clone, NoSettings, "dotnet", help);

        Assert.True(first.Code == 0, first.Output);
        Assert.Single(first.Output.Split('\n'), static line => line.Contains("This happens once", StringComparison.Ordinal));
        Assert.Contains("usage: ", second.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("This happens once", second.Output, StringComparison.Ordinal);
        Assert.False(File.Exists(Path.Combine(clone, "src/RocketAspire.Console/bin/Debug/net10.0/RocketAspire.Console.dll")));
        Assert.False(File.Exists(Path.Combine(clone, "samples/OrderApi/bin/Debug/net10.0/OrderApi.dll")));

        var program = Path.Combine(clone, "RocketAspire.AppHost/bin/Debug/net10.0/RocketAspire.AppHost");
        // The services take their turns to build in any order.
        string[] services = ["order-api", "order-worker", "order-notifier"];
        foreach (var builds in (int[])[4, 0])
        {
            await using var host = AppHostProcess.StartProgram(program, "--sample", "--topology", "single", "--port-offset", "auto");
            await host.ReadyAsync();
            await Eventually.TrueAsync(
                "console and sample to start",
                () =>
                {
                    var said = host.Output + host.Errors;
                    Assert.False(said.Contains("its build failed", StringComparison.Ordinal), said);
                    return ConsoleLine().IsMatch(host.Output)
                        && services.All(name => host.Output.Contains(name + " is ready", StringComparison.Ordinal));
                },
                BuildLimit);
            Assert.Equal(builds, host.Output.Split('\n').Count(static line => line.StartsWith("building ", StringComparison.Ordinal)));
            Assert.Equal(0, await host.InterruptAsync());
        }
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task The_terminal_names_the_leader_and_its_successor()
    {
        await using var host = AppHostProcess.StartNodes("--topology", "dledger", "--name-servers", "1");
        await host.SaidAsync(" leads broker-a");
        var leader = LeaderLine().Match(host.Output).Groups[1].Value;

        Signals.Send(Assert.Single(Signals.ProcessesWith(Path.Combine(host.Store, leader, "broker.conf"))), Signals.Kill);

        await Eventually.TrueAsync("the next leader", () => LeaderLine().Matches(host.Output)[^1].Groups[1].Value != leader);
        Assert.Equal(0, await host.InterruptAsync());
    }

    [GeneratedRegex(@"^(broker-a-n\d) leads broker-a", RegexOptions.Multiline)]
    private static partial Regex LeaderLine();

    [GeneratedRegex(@"^sent (?<id>\w+) to broker-[ab]\r?\nreceived \k<id>: Hello, RocketMQ")]
    private static partial Regex SentAndReceived();

    [GeneratedRegex(@"http://\S+/messages\?topic=Hello")]
    private static partial Regex Link();

    [GeneratedRegex("data-work=\"(Running|Cancelled)\"")]
    private static partial Regex UnfinishedSearch();

    [GeneratedRegex("^console: http", RegexOptions.Multiline)]
    private static partial Regex ConsoleLine();
}
