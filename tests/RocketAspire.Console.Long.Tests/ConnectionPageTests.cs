using Microsoft.Playwright;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>Changes of the console's own connections, and of the system's colours, while pages are open.</summary>
public sealed class ConnectionPageTests
{
    private const string Down = "127.0.0.1:1";

    [Fact]
    public async Task A_corrected_name_server_reaches_all_open_pages_and_outlives_the_console()
    {
        using var data = new TemporaryFolder();
        await using var cluster = await EmbeddedCluster.StartAsync();
        await cluster.TopicAsync(topic: "orders");
        string[] switches = ["--data", data.Path, "--urls", $"http://127.0.0.1:{FreePorts.Next()}"];
        await using var console = await ConsoleProcess.StartAsync(Down, switches);
        await using var browser = await BrowserSession.StartAsync(console);
        var (ops, topics) = (browser.Page, await browser.NewPageAsync());
        await BrowserSession.OpenAsync(topics, "/topics");
        await browser.OpenAsync("/ops");
        await Assertions.Expect(ops.Locator("[data-test=not-kept]")).ToHaveCountAsync(0);

        await ops.Locator("#ops-address").FillAsync(cluster.NameServers);
        await ops.GetByRole(AriaRole.Button, new() { Name = "Test and use only this" }).ClickAsync();
        await Assertions.Expect(ops.Locator("#ops-replaces")).ToContainTextAsync(Down);
        await Assertions.Expect(topics.Locator("#reconnected")).ToBeVisibleAsync();
        await BrowserSession.WaitUntilConnectedAsync(topics);
        await Assertions.Expect(topics.GetByRole(AriaRole.Link, new() { Name = "orders" })).ToBeVisibleAsync();
        Assert.Empty(browser.Errors);

        await console.DisposeAsync();
        await using var restarted = await ConsoleProcess.StartAsync(Down, switches);

        await Assertions.Expect(topics.Locator("#reloaded")).ToBeVisibleAsync();
        await Assertions.Expect(topics.GetByRole(AriaRole.Link, new() { Name = "orders" })).ToBeVisibleAsync();
        await browser.CheckLooksAsync([("ops-corrected", "/ops", "#ops-replaces")]);
    }

    [Fact]
    public async Task The_form_warns_beforehand_and_keeps_a_refused_input_and_pages_leave_a_removed_cluster()
    {
        await using var staging = await EmbeddedCluster.StartAsync();
        await using var console = await ConsoleProcess.StartAsync(Down);
        await using var browser = await BrowserSession.StartAsync(console);
        var page = browser.Page;
        var save = page.GetByRole(AriaRole.Button, new() { Name = "Test and save" });

        await browser.OpenAsync("/ops");
        await page.Locator("#ops-change").ClickAsync();
        await Assertions.Expect(page.Locator(".mud-dialog [data-test=not-kept]")).ToBeVisibleAsync();
        await page.Locator(".mud-dialog").GetByText("Encrypted (TLS)").ClickAsync();
        await save.ClickAsync();
        await Assertions.Expect(page.Locator("#cluster-problem")).ToContainTextAsync(Down);
        await Assertions.Expect(page.Locator("#ops-tls")).ToHaveTextAsync("off");

        await browser.OpenAsync("/clusters");
        await page.GetByRole(AriaRole.Button, new() { Name = "Add cluster" }).ClickAsync();
        await page.Locator("#cluster-name").FillAsync("staging");
        await page.Locator("#cluster-namesrv").FillAsync("127.0.0.1:2");
        await save.ClickAsync();
        await Assertions.Expect(page.Locator("#cluster-problem")).ToContainTextAsync("127.0.0.1:2");
        await page.Locator("#cluster-namesrv").FillAsync(staging.NameServers);
        await save.ClickAsync();
        await Assertions.Expect(page.Locator("#cluster option")).ToHaveTextAsync(["default", "staging"]);

        var other = await browser.NewPageAsync();
        await BrowserSession.OpenAsync(other, "/clusters/staging/topics");
        await page.GetByRole(AriaRole.Button, new() { Name = "Remove staging" }).ClickAsync();
        await page.Locator(".mud-dialog input").FillAsync("staging");
        await page.GetByRole(AriaRole.Button, new() { Name = "Confirm" }).ClickAsync();
        await Assertions.Expect(other).ToHaveURLAsync(new Uri(console.Url, "/clusters").ToString());
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task An_open_page_follows_the_colours_of_the_system_and_the_chosen_language()
    {
        await using var console = await ConsoleProcess.StartAsync(Down);
        await using var browser = await BrowserSession.StartAsync(console);
        var page = browser.Page;
        await page.Context.ClearCookiesAsync(new() { Name = "rocketaspire-theme" });
        await browser.OpenAsync("/clusters");

        await page.EmulateMediaAsync(new() { ColorScheme = ColorScheme.Dark });
        await Assertions.Expect(page.Locator("#clusters")).ToHaveCSSAsync("background-color", "rgb(34, 41, 51)");
        await Assertions.Expect(page.Locator(".mud-appbar")).ToHaveCSSAsync("color", "rgb(231, 235, 240)");

        await page.Locator("#language").ClickAsync();
        await Assertions.Expect(page.Locator("#find-all")).Not.ToHaveAttributeAsync("aria-label", "Search everything");
        Assert.Empty(browser.Errors);
    }
}
