using System.Text;
using Microsoft.Playwright;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>What the pages of an unused cluster offer.</summary>
public sealed class FirstMessageTests
{
    [Fact]
    public async Task One_click_in_an_empty_cluster_sends_a_message_and_shows_it_and_then_the_offer_is_gone()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        await using var console = await ConsoleProcess.StartAsync(cluster.NameServers);
        await using var browser = await BrowserSession.StartAsync(console);
        var page = browser.Page;
        await browser.OpenAsync("/");
        await Assertions.Expect(page.Locator("#first-message")).ToContainTextAsync(cluster.NameServers);
        foreach (var path in (string[])["/topics", "/consumers", "/producers", "/messages", "/dashboard"])
        {
            var html = await console.Http.GetStringAsync(path, Ct);
            Assert.Contains("id=\"send-first\"", html, StringComparison.Ordinal);
        }

        await page.Locator("#send-first").ClickAsync();

        await Assertions.Expect(page.GetByText("Hello, RocketMQ").First).ToBeVisibleAsync();
        await Assertions.Expect(page.Locator("#first-message")).ToBeHiddenAsync();
        Assert.Equal("Hello, RocketMQ", Encoding.UTF8.GetString(Assert.Single(await cluster.ReadAsync("Hello")).Body.Span));
        Assert.Empty(browser.Errors);
    }
}
