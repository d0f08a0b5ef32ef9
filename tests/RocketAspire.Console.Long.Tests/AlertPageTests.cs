using Microsoft.Playwright;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>The Alerts page while it stays open, and with two operators.</summary>
public sealed class AlertPageTests : TemporaryFolderCase
{
    private const string Backlog = "Messages in backlog of a group";
    private const string Minutes = "Minutes that a group is behind";

    [Fact]
    public async Task An_open_page_follows_a_cluster_that_stops_and_a_new_target_hears_of_it()
    {
        await File.WriteAllTextAsync(Folder["settings.json"], """{ "alerts": { "rules": { "afterSeconds": 0, "diskPercent": 0 } } }""", Ct);
        await using var cluster = await EmbeddedCluster.StartAsync();
        await using var receiver = await LocalReceiver.StartAsync();
        await using var console =
            await ConsoleProcess.StartAsync(cluster.NameServers, "--poll", "0.5", "--settings", Folder["settings.json"]);
        await using var browser = await BrowserSession.StartAsync(console);
        var page = browser.Page;
        await browser.OpenAsync("/alerts");
        await Assertions.Expect(page.Locator("#problems")).ToContainTextAsync("No problem is known");

        foreach (var node in (string[])["namesrv-1", "broker-a"]) await cluster.StopBrokerAsync(node);

        await Assertions.Expect(page.Locator("#problems tbody")).ToContainTextAsync("A name server doesn't answer");
        await Assertions.Expect(page.Locator("#unseen")).ToContainTextAsync("default");
        await page.GetByRole(AriaRole.Button, new() { Name = "Add target" }).ClickAsync();
        await page.Locator("#target-name").FillAsync("on call");
        await page.Locator("#target-url").FillAsync(receiver.Url);
        await page.Locator(".mud-dialog").GetByRole(AriaRole.Button, new() { Name = "Save" }).ClickAsync();
        await Assertions.Expect(page.Locator("#targets tbody .badge")).ToHaveTextAsync("OK");
        Assert.Contains("A name server", Assert.Single(receiver.Requests).Body, StringComparison.Ordinal);

        receiver.Status = 500;
        await page.GetByRole(AriaRole.Button, new() { Name = "Test" }).ClickAsync();
        await Assertions.Expect(page.Locator("#targets tbody")).ToContainTextAsync("HTTP 500");
        await browser.CheckLooksAsync([("alerts-down", "/alerts", "#unseen")]);
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task Forms_keep_their_input_after_an_error_and_the_change_of_another_operator()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        await using var console =
            await ConsoleProcess.StartAsync(cluster.NameServers, "--poll", "0.5", "--settings", Folder["settings.json"]);
        await using var browser = await BrowserSession.StartAsync(console);
        var (page, other) = (browser.Page, await browser.NewPageAsync());
        await browser.OpenAsync("/alerts");
        await BrowserSession.OpenAsync(other, "/alerts");

        await page.GetByLabel(Backlog).FillAsync("10k");
        await Assertions.Expect(page.Locator("#rules-save")).ToBeDisabledAsync();
        await BrowserSession.ScreenshotAsync(page, "rules-wrong");
        await other.GetByLabel(Minutes).FillAsync("3");
        await other.Locator("#rules-save").ClickAsync();
        await Assertions.Expect(other.Locator(".mud-snackbar")).ToContainTextAsync("Saved");
        await page.GetByLabel(Backlog).FillAsync("500");
        await page.Locator("#rule-zone").FillAsync("Nowhere");
        await page.Locator("#rules-save").ClickAsync();
        await Assertions.Expect(page.Locator(".mud-snackbar")).ToContainTextAsync("Nowhere");
        await page.Locator("#rule-zone").FillAsync("UTC");
        await page.Locator("#rules-save").ClickAsync();
        await Assertions.Expect(page.GetByLabel(Minutes)).ToHaveValueAsync("3");
        await Assertions.Expect(other.GetByLabel(Backlog)).ToHaveValueAsync("500");

        await other.Locator("#mute").ClickAsync();
        await other.Locator("#mute-subjects").FillAsync("broker-a, brokr-b");
        await other.Locator("#mute-save").ClickAsync();
        await Assertions.Expect(other.Locator(".mud-dialog p[role=alert]")).ToContainTextAsync("name: brokr-b");
        await BrowserSession.ScreenshotAsync(other, "mute-wrong", fullPage: false);

        await File.AppendAllTextAsync(Folder["settings.json"], "}", Ct);
        await page.GetByRole(AriaRole.Button, new() { Name = "Add target" }).ClickAsync();
        await page.Locator("#target-name").FillAsync("on call");
        await page.Locator("#target-url").FillAsync(console.Url.ToString());
        await page.Locator(".mud-dialog").GetByRole(AriaRole.Button, new() { Name = "Save" }).ClickAsync();
        await Assertions.Expect(page.Locator(".mud-dialog p[role=alert]")).ToContainTextAsync("the settings were not saved");
        await Assertions.Expect(page.Locator("#target-name")).ToHaveValueAsync("on call");
        await BrowserSession.ScreenshotAsync(page, "target-wrong", fullPage: false);
        Assert.Empty(browser.Errors);
    }
}
