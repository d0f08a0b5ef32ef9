using Microsoft.Playwright;
using RocketAspire.Console.Messages;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>The page of dead letters follows the cluster, and a resend doesn't need it.</summary>
public sealed class ResendJobTests
{
    private const string Group = "billing";
    private const string Letters = "/messages/dead?group=" + Group;

    [Fact]
    public async Task A_page_that_stays_open_shows_and_resends_the_letters_that_came_later()
    {
        BrowserSession.SkipWithoutChromium();
        await using var data = await MessagesData.StartAsync();
        var taken = await data.BuryAsync(Group, 10);
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers);
        await using var browser = await BrowserSession.StartAsync(console);
        var page = browser.Page;
        await browser.OpenAsync(Letters);
        await Assertions.Expect(page.Locator("#open-letters")).ToContainTextAsync("Not resent: 10");

        for (var i = 0; i < 5; i++) await data.SendAsync($"late-{i}");

        await Assertions.Expect(page.Locator("#dead tbody tr")).ToHaveCountAsync(15);
        await Assertions.Expect(page.Locator("#open-letters")).ToContainTextAsync("Not resent: 15");
        await ResendAllAsync(page);
        await Assertions.Expect(page.Locator(".job [data-work=Done]")).ToContainTextAsync("15 resent");
        await Assertions.Expect(page.Locator("#open-letters")).ToContainTextAsync("Not resent: 0");
        await Eventually.TrueAsync("the group has all", () => taken.Count == 15);

        await browser.OpenAsync("/messages?topic=orders&key=late-0");
        await page.Locator("a.tail").ClickAsync();
        await Assertions.Expect(page.Locator("#consumed")).ToContainTextAsync("Resent after it became a dead letter");
        await browser.CheckLooksAsync([
            ("dead-groups-resent", "/messages/dead", "td.open:text-is('0')"),
            ("dead-resent", Letters, "#open-letters b:text-is('0')"),
            ("search-resent", "/search?q=late-0", ".place"),
        ]);
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task A_resend_outlives_its_page_and_each_interruption_is_recorded()
    {
        const int Count = 1000;
        BrowserSession.SkipWithoutChromium();
        using var folder = new TemporaryFolder();
        await using var data = await MessagesData.StartAsync();
        var taken = await data.BuryAsync(Group, Count);
        await using (var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers, "--data", folder["data"]))
        {
            await using var browser = await BrowserSession.StartAsync(console);
            var page = browser.Page;
            await browser.OpenAsync(Letters);
            await ResendAllAsync(page);
            await page.Locator(".job").WaitForAsync();
            await page.GetByRole(AriaRole.Link, new() { Name = "Consumers" }).First.ClickAsync();
            await Eventually.TrueAsync("the group has all", () => taken.Count == Count, Eventually.LongestHold);
            await browser.OpenAsync(Letters);
            await Assertions.Expect(page.Locator(".job [data-work=Done]")).ToContainTextAsync("1,000 resent");

            await ResendAllAsync(page, again: true);
            await page.Locator(".job").GetByRole(AriaRole.Button, new() { Name = "Cancel" }).ClickAsync();
            await page.Locator(".job [data-work=Cancelled]").WaitForAsync();

            // The end of this block kills the console.
            await ResendAllAsync(page, again: true);
            await page.Locator(".job [data-work=Running]").WaitForAsync();
        }

        await using var restarted = await ConsoleProcess.StartAsync(data.Cluster.NameServers, "--data", folder["data"]);
        await using var visitor = await BrowserSession.StartAsync(restarted);
        await visitor.OpenAsync("/audit");
        await Assertions.Expect(visitor.Page.Locator("tbody tr")).ToContainTextAsync([JobList.Interrupted, JobList.Cancelled, "1000"]);
    }

    private static async Task ResendAllAsync(IPage page, bool again = false)
    {
        await page.Locator("#resend").ClickAsync();
        if (again) await page.GetByLabel("Include messages that were already resent").CheckAsync();
        await page.Locator("[data-test=confirm]").FillAsync(Group);
        await page.GetByRole(AriaRole.Button, new() { Name = "Confirm" }).ClickAsync();
    }
}
