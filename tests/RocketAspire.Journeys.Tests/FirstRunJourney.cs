using System.Text.RegularExpressions;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.Journeys.Tests;

/// <summary>The first minutes of a user who follows README, with the built AppHost as a process.</summary>
public sealed partial class FirstRunJourney
{
    /// <summary>The AppHost may have to build the console.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    [Fact]
    public async Task The_first_command_starts_a_cluster_that_delivers_a_message_and_stops_without_leftovers()
    {
        await using var host = AppHostProcess.Start("--port-offset", "auto");

        await EachNodeIsReadyAsync(host);
        var id = await HelloSendsAndReceivesAsync(host);
        await TheConsoleShowsAsync(host, id);
        await AnInterruptLeavesNothingAsync(host);
    }

    private static async Task EachNodeIsReadyAsync(AppHostProcess host)
    {
        await host.SaidAsync("Ctrl+C stops the cluster", Limit);
        var lines = host.Output.Split('\n');
        // A start of over ten seconds says so and prints the table early. A node that was late then gets a further line.
        var wasSlow = lines.Any(static line => line.StartsWith("rocketmq is not ready: ", StringComparison.Ordinal));
        foreach (var node in (string[])["namesrv-1", "namesrv-2", "broker-a ", "broker-a-s", "broker-b ", "broker-b-s"])
        {
            var states = lines
                .Where(line => line.StartsWith(node, StringComparison.Ordinal))
                .Select(static line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[^1]);
            Assert.Equal(["Ready"], states.SkipWhile(state => wasSlow && state is "Starting" or "Running"));
        }

        Assert.Single(lines, static line => ReadyLine().IsMatch(line));
        Assert.True(Directory.Exists(host.Store));
    }

    /// <returns>The message's id.</returns>
    private static async Task<string> HelloSendsAndReceivesAsync(AppHostProcess host)
    {
        Assert.Contains($"dotnet run --project samples/Hello -- \"{host.NameServers}\"", host.Output, StringComparison.Ordinal);
        var output = await Programs.RunAsync(Checkout.Root, null, Checkout.Program("samples/Hello"), host.NameServers).SucceededAsync();
        Assert.Matches(SentAndReceived(), output);
        return SentAndReceived().Match(output).Groups["id"].Value;
    }

    private static async Task TheConsoleShowsAsync(AppHostProcess host, string id)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await host.SaidAsync("\nconsole: http", Limit);
        var link = new Uri(Link().Match(host.Output).Value);
        var page = "";
        // The console sends its page without results when a search takes over two seconds, and a browser then searches again.
        await Eventually.TrueAsync("a page whose search has ended", async () =>
        {
            page = await http.GetStringAsync(link, Ct);
            return !UnfinishedSearch().IsMatch(page);
        }, Limit);
        Assert.True(page.Contains(id, StringComparison.Ordinal), page);
    }

    private static async Task AnInterruptLeavesNothingAsync(AppHostProcess host)
    {
        Assert.Equal(0, await host.InterruptAsync());
        Assert.Contains("\nStopping.\n", host.Output, StringComparison.Ordinal);
        Assert.Equal("", host.Errors);
        Assert.False(Directory.Exists(host.Store));
        Assert.Empty(Signals.ProcessesWith(host.Store));
    }

    [GeneratedRegex(
        @"^rocketmq is ready in \d+\.\d\d s; name servers: 127\.0\.0\.1:\d+;127\.0\.0\.1:\d+; store: /.+ \(removed at the end\)$")]
    private static partial Regex ReadyLine();

    [GeneratedRegex(@"^sent (?<id>\w+) to broker-[ab]\r?\nreceived \k<id>: Hello, RocketMQ")]
    private static partial Regex SentAndReceived();

    [GeneratedRegex(@"http://\S+/messages\?topic=Hello")]
    private static partial Regex Link();

    [GeneratedRegex("data-work=\"(Running|Cancelled)\"")]
    private static partial Regex UnfinishedSearch();
}
