using Microsoft.Playwright;
using RocketAspire.Clusters.Topology;
using RocketAspire.Local;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>The lists of groups, topics and messages in Debian's Chromium. Screenshots are left in artifacts/console.</summary>
public sealed class ListPagesTests
{
    [Fact]
    public async Task Lists_fit_a_phone_and_dialogs_name_their_cluster()
    {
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

    [Fact]
    public async Task The_overview_shows_the_controllers_and_the_master_that_they_chose()
    {
        using var folder = new TemporaryFolder();
        var plan = ClusterPlan.Named("controller", "Controlled")! with { Settings = TestPlans.Of([]).Settings };
        await using var cluster = new InProcessCluster(PlacedCluster.InFreeBlock(plan, folder.Path), new());
        await cluster.StartAsync(Eventually.Limit, Ct);
        await using var console = await ConsoleProcess.StartAsync(cluster.Topology.NameServerList, "--poll", "0.5");
        await using var browser = await BrowserSession.StartAsync(console);
        await browser.OpenAsync("/");

        foreach (var (state, count) in ((string, int)[])[("leader", 1), ("follower", 2), ("master", 1), ("in sync", 2)])
        {
            await Assertions.Expect(browser.Page.Locator("#controllers .badge", new() { HasText = state }))
                .ToHaveCountAsync(count);
        }

        var leader = await browser.Page.Locator(".wide [data-role='leader']").GetAttributeAsync("data-node");
        await Assertions.Expect(browser.Page.Locator("#controllers")).ToContainTextAsync($"{leader} master");
        await browser.CheckLooksAsync([("controllers", "/", "#controllers")]);
        Assert.Empty(browser.Errors);
    }
}
