using Microsoft.Playwright;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>Name servers forget a stopped broker group, and the console doesn't.</summary>
public sealed class StoppedGroupPageTests
{
    [Fact]
    public async Task Each_page_names_a_remembered_group_and_offers_to_forget_it()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        using var data = new TemporaryFolder();
        var topic = await cluster.TopicAsync();
        await StoppedGroupTests.SeeAndStopAsync(cluster, data.Path);
        await using var console = await ConsoleProcess.StartAsync(cluster.NameServers, "--data", data.Path, "--poll", "0.5");
        foreach (var path in (string[])["/dashboard", "/topics", "/topics/" + topic, "/consumers", "/clusters", "/ops", "/alerts"])
            Assert.Contains("no-master", await console.Http.GetStringAsync(path, Ct));
        await using var browser = await BrowserSession.StartAsync(console);
        await browser.OpenAsync("/");
        await BrowserSession.ScreenshotAsync(browser.Page, "stopped-group");
        await browser.OpenAsync("/alerts");
        await Assertions.Expect(browser.Page.Locator("#problems tbody")).ToContainTextAsync("broker-b");

        await browser.Page.Locator("#no-master button").ClickAsync();
        await browser.Page.Locator(".mud-dialog input").FillAsync("broker-b");
        await browser.Page.Locator(".mud-dialog .mud-button-filled").ClickAsync();

        await Assertions.Expect(browser.Page.Locator("#no-master")).ToHaveCountAsync(0);
        await Assertions.Expect(browser.Page.Locator("#problems")).Not.ToContainTextAsync("broker-b");
        Assert.Empty(browser.Errors);
    }
}
