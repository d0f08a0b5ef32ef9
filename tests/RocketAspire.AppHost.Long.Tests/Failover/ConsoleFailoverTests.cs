using System.Text.RegularExpressions;
using Microsoft.Playwright;
using RocketAspire.Hosting;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.AppHost.Long.Tests.Failover;

/// <summary>
/// The console, the terminal and Aspire's dashboard tell the same about a failover. <c>RocketMQ__Engine=distribution</c> runs this test on
/// Apache RocketMQ. It leaves screenshots of each state in <c>artifacts/console</c>.
/// </summary>
[Collection<Alone>]
public sealed partial class ConsoleFailoverTests : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    private readonly TerminalText _terminal = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private RocketMQClusterHandle _rocketmq = null!;
    private BrowserSession _browser = null!;
    private ThreeViews _views = null!;
    private IPage _chinese = null!;
    private string[] _boxes = [];
    private string _topology = "";

    private bool Elects => _topology is "dledger" or "controller";

    [Theory]
    [InlineData("dledger")]
    [InlineData("2m-2s-sync")]
    public async Task All_three_show_the_same_node_as_down_and_as_leader_through_a_kill_a_pause_and_a_restart(string topology)
    {
        BrowserSession.SkipWithoutChromium();
        _topology = topology;
        await using var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.RocketAspire_AppHost>(
            ["--topology", topology, "--name-servers", "1", "--console", "true", "--proxy", "false", "--port-offset", "auto"], Ct);
        await using var app = await builder.StartAsync(Ct);
        _rocketmq = app.GetRocketMQ("rocketmq");
        await Eventually.TrueAsync("the console", () => ConsoleAddress().IsMatch(_terminal.ToString()), Limit);
        _http.BaseAddress = new(ConsoleAddress().Match(_terminal.ToString()).Groups[1].Value);
        await using var browser = _browser = await BrowserSession.StartAsync(_http.BaseAddress);
        _chinese = await browser.NewPageAsync(390, "dark", "zh");
        await Task.WhenAll(browser.OpenAsync("/"), BrowserSession.OpenAsync(_chinese, "/"));
        _views = new(app, _terminal, browser.Page);
        await AgreeAsync("ready");

        var first = await _rocketmq.GetLeaderAsync("broker-a", Ct);
        await first.KillAsync(Ct);
        await AgreeAsync("killed", first);
        await AlertNamesAsync(first);
        await first.StartAsync(Ct);
        await AgreeAsync("restarted");
        var second = await _rocketmq.GetLeaderAsync("broker-a", Ct);
        await second.PauseAsync(Ct);
        await AgreeAsync("paused", second);
        await second.ResumeAsync(Ct);
        await AgreeAsync("resumed");

        await TimelinesAgreeAsync(first);
        Assert.Empty(browser.Errors);
    }

    public void Dispose()
    {
        _terminal.Dispose();
        _http.Dispose();
        TestContext.Current.TestOutputHelper?.WriteLine(_terminal.ToString());
    }

    private async Task AgreeAsync(string state, RocketMQNodeHandle? down = null)
    {
        if (down is null) await _rocketmq.WaitUntilHealthyAsync(Ct);
        var leader = Elects ? await _rocketmq.WaitForLeaderAsync("broker-a", down, Ct) : null;
        var expected = ThreeViews.Describe(down is null ? [] : [down.Name], leader?.Name);
        await ShowsAsync("the terminal", expected, () => Task.FromResult(_views.OfTerminal()));
        await ShowsAsync("the dashboard", expected, () => Task.FromResult(_views.OfDashboard()));
        await ShowsAsync("the console", expected, _views.OfConsoleAsync);

        var (all, up) = (_views.Brokers.Count, _views.Brokers.Count - (down is null ? 0 : 1));
        await Assertions.Expect(_browser.Page.Locator(".tile", new() { HasText = "brokers up" })).ToContainTextAsync($"{up} / {all}");
        await ShowsAsync("the metrics", $"{up} of {all} up, healthy {(down is null ? 1 : 0)}", MetricsAsync);
        if (_boxes.Length == 0) _boxes = await _views.BoxesAsync();
        Assert.Equal(_views.Brokers, _boxes.Select(static box => box.Split(' ')[0]));
        Assert.Equal(_boxes, await _views.BoxesAsync());
        await BrowserSession.ScreenshotAsync(_browser.Page, $"failover-{_topology}-{state}-en");
        await BrowserSession.ScreenshotAsync(_chinese, $"failover-{_topology}-{state}-zh");
    }

    private static async Task ShowsAsync(string view, string expected, Func<Task<string>> read)
    {
        var shown = "";
        var waiting = Eventually.TrueAsync(view, async () => (shown = await read()) == expected, Limit);
        await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.True(shown == expected, $"{view} shows '{shown}' instead of '{expected}'");
    }

    private async Task<string> MetricsAsync()
    {
        var lines = (await _http.GetStringAsync(new Uri("/metrics", UriKind.Relative), Ct)).Split('\n');
        var brokers = lines.Where(static line => line.StartsWith("rocketmq_console_broker_up{", StringComparison.Ordinal)).ToList();
        var healthy = lines.Single(static line => line.StartsWith("rocketmq_console_cluster_healthy{", StringComparison.Ordinal));
        var up = brokers.Count(static line => line.EndsWith(" 1", StringComparison.Ordinal));
        return $"{up} of {brokers.Count} up, healthy {healthy[^1]}";
    }

    private Task AlertNamesAsync(RocketMQNodeHandle dead) => ShowsAsync("the alerts", dead.Name, async () =>
    {
        var page = await _http.GetStringAsync(new Uri("/alerts", UriKind.Relative), Ct);
        return string.Join(' ', _views.Brokers.Where(node => page.Contains($"{node} (", StringComparison.Ordinal)));
    });

    /// <summary>Only the engine's leaders measure the gap themselves, so that both time lines have the same figure.</summary>
    private async Task TimelinesAgreeAsync(RocketMQNodeHandle killed)
    {
        var timeline = await _browser.Page.Locator("#timeline").InnerTextAsync();
        foreach (var text in (string[])[timeline, _terminal.ToString()])
        {
            Assert.Contains($"{killed.Name} was lost at ", text, StringComparison.Ordinal);
            Assert.Contains($"; the group had no {(Elects ? "leader" : "master")} for ", text, StringComparison.Ordinal);
        }

        Assert.Subset(GapsOf(_terminal.ToString()), GapsOf(timeline));
        await Assertions.Expect(_chinese.Locator("#timeline")).ToContainTextAsync($"{killed.Name} 于 ");
        await _browser.OpenAsync("/dashboard");
        await Assertions.Expect(_browser.Page.Locator($".chart .mark.loss[data-event='{killed.Name}']").First).ToBeAttachedAsync();
        await BrowserSession.ScreenshotAsync(_browser.Page, $"failover-{_topology}-charts-en");

        static HashSet<string> GapsOf(string text) => [.. MeasuredGap().Matches(text).Select(static gap => gap.Value)];
    }

    [GeneratedRegex(@"^console: (http\S+)$", RegexOptions.Multiline)]
    private static partial Regex ConsoleAddress();

    [GeneratedRegex(@"no leader for \d+\.\d\d s")]
    private static partial Regex MeasuredGap();
}
