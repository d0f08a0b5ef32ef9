using Microsoft.Playwright;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>The lists of groups, topics and messages in Debian's Chromium. Screenshots are left in artifacts/console.</summary>
public sealed class ListPagesTests
{
    [Fact]
    [Trait("Run", "Full")]
    public async Task Lists_fit_a_phone_and_dialogs_name_their_cluster()
    {
        SharedBrowser.SkipWithoutChromium();
        await using var data = await MessagesData.StartAsync();
        await TroubleData.AddToAsync(data);
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers, "--poll", "0.5");
        await using var browser = await BrowserSession.StartAsync(console);
        var phone = await browser.NewPageAsync(390);

        await BrowserSession.OpenAsync(phone, "/consumers");
        await Assertions.Expect(phone.Locator("[data-group='shipping'] [data-label='Backlog']")).ToBeInViewportAsync(new() { Ratio = 1 });
        await BrowserSession.OpenAsync(phone, "/messages?topic=jobs");
        await Assertions.Expect(phone.Locator("td.start").First).ToBeInViewportAsync(new() { Ratio = 1 });
        await BrowserSession.OpenAsync(phone, "/consumers/shipping");
        foreach (var button in (string[])["Delete", "Reset", "Skip backlog"])
        {
            await phone.GetByRole(AriaRole.Button, new() { Name = button }).ClickAsync();
            await Assertions.Expect(phone.Locator(".mud-dialog [data-test='cluster']")).ToContainTextAsync(data.Cluster.NameServers);
            await BrowserSession.ScreenshotAsync(phone, "dialog-390", fullPage: false);
            await BrowserSession.EscapeDialogAsync(phone);
        }

        await browser.CheckLooksAsync([
            ("list-groups", "/consumers", "[data-state='Failing']"),
            ("list-topics", "/topics", "#topics"),
            ("list-jobs", "/messages?topic=jobs", "td.start"),
            ("list-dead", "/messages/dead?group=billing", "td.start"),
            ("lite-group", "/consumers/helpdesk", "#lite-topics"),
            ("lite-topic", "/topics/chats?tab=send", "#send-lite"),
            ("priority-topic", "/topics/jobs", "#topic-kind"),
        ]);
        await data.Cluster.StopBrokerAsync("broker-b");
        await browser.CheckLooksAsync([
            ("lost-groups", "/consumers", "#no-master"),
            ("lost-topics", "/topics", "#no-master"),
            ("lost-overview", "/", "#no-master"),
            ("lost-clusters", "/clusters", "#no-master"),
        ]);
        Assert.Empty(browser.Errors);
    }
}
