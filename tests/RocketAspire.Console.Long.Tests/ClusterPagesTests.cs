using Microsoft.Playwright;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>The pages of clusters and alerts in Debian's Chromium. Screenshots are left in artifacts/console.</summary>
public sealed class ClusterPagesTests : TemporaryFolderCase
{
    [Fact]
    public async Task An_added_cluster_is_chosen_and_all_links_stay_in_it()
    {
        await using var data = await SampleData.StartAsync();
        await using var other = await EmbeddedCluster.StartAsync("broker-x");
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers, "--settings", Folder["settings.json"]);
        await using var browser = await BrowserSession.StartAsync(console);
        var page = browser.Page;
        await browser.OpenAsync("/clusters");
        await page.GetByRole(AriaRole.Button, new() { Name = "Add cluster" }).ClickAsync();
        await page.Locator("#cluster-name").FillAsync("other");
        await page.Locator("#cluster-namesrv").FillAsync(other.NameServers);
        await page.Locator(".mud-dialog").GetByRole(AriaRole.Button, new() { Name = "Test and save" }).ClickAsync();
        await Assertions.Expect(page.Locator("#cluster option")).ToHaveTextAsync(["default", "other"]);

        // The page adds only a cluster that answers.
        await File.WriteAllTextAsync(Folder["settings.json"], $$"""
            { "clusters": [{ "name": "other", "namesrv": "{{other.NameServers}}" }, { "name": "down", "namesrv": "127.0.0.1:1" }] }
            """, Ct);
        await Assertions.Expect(page.Locator("#clusters tbody tr", new() { HasText = "127.0.0.1:1" }).Last).ToContainTextAsync("no answer");
        await page.Locator("#clusters a", new() { HasText = "other" }).ClickAsync();
        await BrowserSession.WaitUntilConnectedAsync(page);
        await Assertions.Expect(page.Locator(".wide [data-node]").First).ToHaveAttributeAsync("data-node", other.Address("broker-x"));
        await page.GetByRole(AriaRole.Link, new() { Name = "Topics" }).ClickAsync();
        await Assertions.Expect(page).ToHaveURLAsync(new System.Text.RegularExpressions.Regex("/clusters/other/topics$"));

        await page.Locator("#cluster").SelectOptionAsync("default");
        await Assertions.Expect(page.GetByRole(AriaRole.Link, new() { Name = "orders" })).ToBeVisibleAsync();
        await Assertions.Expect(page).ToHaveURLAsync(new System.Text.RegularExpressions.Regex("/clusters/default/topics$"));

        await browser.CheckLooksAsync([
            ("clusters", "/clusters", "#clusters tbody tr"),
            ("start", "/", ".clusters a"),
            ("down", "/clusters/down/", ".banner"),
        ]);
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task A_target_is_added_tested_and_told_of_a_lost_broker()
    {
        await using var data = await SampleData.StartAsync();
        await using var receiver = await LocalReceiver.StartAsync();
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers, "--settings", Folder["settings.json"]);
        await using var browser = await BrowserSession.StartAsync(console);
        var page = browser.Page;
        await browser.OpenAsync("/alerts");
        await page.GetByRole(AriaRole.Button, new() { Name = "Add target" }).ClickAsync();
        await page.Locator("#target-name").FillAsync("on call");
        await page.Locator("#target-url").FillAsync(receiver.Url + "/hook/0123456789-secret");
        await BrowserSession.ScreenshotAsync(page, "target-1280", fullPage: false);
        await page.Locator(".mud-dialog").GetByRole(AriaRole.Button, new() { Name = "Save" }).ClickAsync();
        await Assertions.Expect(page.Locator("#targets tbody")).ToContainTextAsync("…cret");
        await page.GetByRole(AriaRole.Button, new() { Name = "Test" }).ClickAsync();
        await Eventually.TrueAsync("a test message", () => receiver.Requests.Count == 1);
        await page.GetByLabel("Seconds until it is reported").FillAsync("0");
        await page.Locator("#rules-save").ClickAsync();
        await Eventually.TrueAsync(
            "a saved rule", () => LiveFile.Text(Folder["settings.json"]).Contains("\"afterSeconds\": 0", StringComparison.Ordinal));

        receiver.Status = 500;
        await data.Cluster.StopBrokerAsync("broker-b");
        await Assertions.Expect(page.Locator("#problems tbody")).ToContainTextAsync("broker-b");
        await Assertions.Expect(page.Locator("#targets tbody")).ToContainTextAsync("HTTP 500");
        await page.Locator("#problems").GetByRole(AriaRole.Button, new() { Name = "Mute" }).First.ClickAsync();
        await Assertions.Expect(page.Locator("#mute-subjects")).ToHaveValueAsync("broker-b");
        await BrowserSession.ScreenshotAsync(page, "mute-1280", fullPage: false);
        await page.Locator("#mute-save").ClickAsync();
        await Assertions.Expect(page.Locator("#problems tbody")).ToContainTextAsync("Muted");
        await browser.OpenAsync("/audit");
        await Assertions.Expect(page.Locator("main")).ToContainTextAsync("Alerts muted");
        File.AppendAllText(Folder["settings.json"], "}");
        await Assertions.Expect(page.Locator("#settings-wrong")).ToContainTextAsync("this is no JSON at column 1");
        await browser.CheckLooksAsync([("alerts", "/alerts", "#problems tbody tr")]);
        await browser.OpenAsync("/alerts");
        await page.GetByRole(AriaRole.Button, new() { Name = "Unmute" }).ClickAsync();
        await Assertions.Expect(page.Locator("#mutes")).ToHaveCountAsync(0);
        Assert.Empty(browser.Errors);
    }
}
