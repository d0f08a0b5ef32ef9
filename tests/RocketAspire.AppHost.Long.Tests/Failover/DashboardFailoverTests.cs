using System.Diagnostics;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.AppHost.Long.Tests.Failover;

public sealed partial class DashboardFailoverTests
{
    private const float LimitMs = 60_000;

    [Fact]
    public async Task The_structured_logs_and_the_metrics_show_the_election_of_a_drill()
    {
        BrowserSession.SkipWithoutChromium();
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no variable that moves the home folder");
        // Aspire's tool finds AppHosts in the home folder. With the user's, it could drill another AppHost of this checkout.
        using var home = new TemporaryFolder();
        var tool = await AspireAsync(home, "--version");
        Assert.SkipUnless(tool.Code == 0, "Aspire's command line tool isn't restored: dotnet tool restore");
        string[] switches = ["--topology", "dledger", "--console", "false", "--port-offset", "auto"];
        await using var host = AppHostProcess.Start(
            new ProcessStartInfo(Checkout.Program("RocketAspire.AppHost"), switches) { Environment = { ["HOME"] = home.Path } });
        await host.SaidAsync(" leads broker-a");
        await host.SaidAsync("/login?t=");

        var drill = await AspireAsync(home, "resource", "rocketmq", "drill", "--apphost", "RocketAspire.AppHost");

        Assert.True(drill.Code == 0, drill.Output);
        Assert.Matches(@"(?m)^ +""  lost +0"",$", drill.Output);
        TestContext.Current.TestOutputHelper!.WriteLine(drill.Output);
        var login = new Uri(LoginLink().Match(host.Output).Value);
        await using var browser = await BrowserSession.StartAsync(new Uri(login, "/"));
        var page = browser.Page;
        page.SetDefaultTimeout(LimitMs);
        // Aspire's proxy holds the request of a dashboard that has failed to start, and only the terminal says why.
        var silence = await Record.ExceptionAsync(() => page.GotoAsync(login.ToString()));
        Assert.True(silence is null, $"{silence?.Message}\n{host.Output}");
        await page.GotoAsync("/structuredlogs/resource/rocketmq");
        await host.SaidAsync(" is back since ");
        // The first line is older than the dashboard.
        foreach (Match line in TimelineLine().Matches(host.Output)) await page.GetByText(line.Value).First.WaitForAsync();
        await page.GetByText("the group had no leader for").Last.ClickAsync();
        foreach (var text in (string[])["election", "duration_seconds"])
            await page.GetByText(text, new() { Exact = true }).First.WaitForAsync();
        await BrowserSession.ScreenshotAsync(page, "aspire-logs");

        await page.GotoAsync("/metrics/resource/rocketmq?meter=RocketAspire.Hosting&instrument=rocketmq.cluster.elections&view=Table");
        await page.GetByText("rocketmq.cluster.leader").First.WaitForAsync();
        await page.GetByText("rocketmq.cluster.replica.lag").First.WaitForAsync();
        // A busy machine may cause further elections.
        var mismatch = await Record.ExceptionAsync(() => Eventually.TrueAsync("the count of the terminal's elections", async () =>
        {
            // Aspire 13.6 sometimes disposes this table while Blazor sets it up, which ends the page before it shows a value.
            var hasCrashed = await page.GetByText("An unhandled error has occurred").IsVisibleAsync();
            if (hasCrashed && host.Output.Contains("VirtualizeJsInterop", StringComparison.Ordinal)) await page.ReloadAsync();
            var elections = TimelineLine().Matches(host.Output).Count(static line => line.Groups[1].Value == "leads") - 1;
            // The first row has the newest time and value.
            var cells = await page.Locator("#metric-table-container td").AllInnerTextsAsync();
            return cells is [_, var newest, ..] && newest.Trim() == $"{elections}";
        }));
        Assert.True(mismatch is null, $"{mismatch?.Message}\n{page.Url}\n{await page.InnerTextAsync("body")}\n{host.Output}");
        await BrowserSession.ScreenshotAsync(page, "aspire-metrics");

        // With one group, no dialog comes between the menu and the table.
        await page.GotoAsync("/");
        var row = page.GetByRole(AriaRole.Row).Filter(new() { Has = page.GetByText("rocketmq", new() { Exact = true }) }).First;
        await row.GetByTitle("Actions").First.ClickAsync();
        await page.GetByText("Failover drill").ClickAsync();
        await page.GetByText("writes paused").First.WaitForAsync();
        Assert.Equal(0, await page.GetByText("writesPausedMs").CountAsync());
        await BrowserSession.ScreenshotAsync(page, "aspire-drill");
        Assert.Equal(0, await host.InterruptAsync());
    }

    private static Task<(int Code, string Output)> AspireAsync(TemporaryFolder home, params string[] args)
    {
        var usersHome = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        var environment = new Dictionary<string, string>
        {
            ["HOME"] = home.Path,
            ["DOTNET_CLI_HOME"] = Environment.GetEnvironmentVariable("DOTNET_CLI_HOME") ?? usersHome,
            ["ASPIRE_CLI_TELEMETRY_OPTOUT"] = "1",
        };
        return Programs.RunAsync(Checkout.Root, environment, "dotnet", ["aspire", .. args]);
    }

    [GeneratedRegex(@"http://\S+/login\?t=\w+")]
    private static partial Regex LoginLink();

    [GeneratedRegex(@"^broker-\S+ (was lost|is back|leads) .*$", RegexOptions.Multiline)]
    private static partial Regex TimelineLine();
}
