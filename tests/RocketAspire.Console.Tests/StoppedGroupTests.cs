using Microsoft.Playwright;
using RocketAspire.Client;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Tests;

/// <summary>Name servers forget a stopped broker group, and the console doesn't.</summary>
public sealed class StoppedGroupTests
{
    [Fact]
    public async Task A_restarted_console_refuses_changes_without_a_group_until_a_user_forgets_it()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        using var data = new TemporaryFolder();
        var topic = await cluster.TopicAsync();
        await SeeAndStopAsync(cluster, data.Path);
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers, data.Path);

        var refusal = await Assert.ThrowsAsync<RocketMQBrokerNotFoundException>(() => console.Actions.DeleteTopicAsync(topic));
        Assert.Equal("broker-b", refusal.BrokerName);
        await Eventually.TrueAsync("the gap in the figures", () => console.Poller.Current.Unread is ["broker-b"]);

        console.Actions.ForgetGroup("broker-b");
        await console.Actions.DeleteTopicAsync(topic);
        await Eventually.TrueAsync("whole figures", () => console.Poller.Current is { Groups: [_], Unread: [] });
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task Each_page_names_a_remembered_group_and_offers_to_forget_it()
    {
        SharedBrowser.SkipWithoutChromium();
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        using var data = new TemporaryFolder();
        var topic = await cluster.TopicAsync();
        await SeeAndStopAsync(cluster, data.Path);
        await using var console = await ConsoleProcess.StartAsync(cluster.NameServers, "--data", data.Path, "--poll", "0.5");
        foreach (var path in (string[])["/dashboard", "/topics", "/topics/" + topic, "/consumers", "/clusters", "/ops", "/alerts"])
            Assert.Contains("no-master", await console.Http.GetStringAsync(path, TestContext.Current.CancellationToken));
        await using var browser = await BrowserSession.StartAsync(console);
        await browser.OpenAsync("/");
        await BrowserSession.ScreenshotAsync(browser.Page, "stopped-group");

        await browser.Page.Locator("#no-master button").ClickAsync();
        await browser.Page.Locator(".mud-dialog input").FillAsync("broker-b");
        await browser.Page.Locator(".mud-dialog .mud-button-filled").ClickAsync();

        await Assertions.Expect(browser.Page.Locator("#no-master")).ToHaveCountAsync(0, new() { Timeout = 30_000 });
        Assert.Empty(browser.Errors);
    }

    private static async Task SeeAndStopAsync(EmbeddedCluster cluster, string data)
    {
        await (await ConsoleServices.StartAsync(cluster.NameServers, data)).DisposeAsync();
        await cluster.StopBrokerAsync("broker-b");
        await Eventually.TrueAsync("the end of broker-b", async () => await cluster.Admin.Brokers.ListAsync() is [_]);
    }
}
