using Microsoft.Playwright;
using RocketAspire.Client;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;
using static Microsoft.Playwright.Assertions;

namespace RocketAspire.Console.Long.Tests;

/// <summary>The dialog of a change, while the cluster moves on under it.</summary>
public sealed class ChangeDialogTests
{
    [Fact]
    public async Task Two_operators_change_one_user_and_both_changes_stay()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync(AclUserTests.Settings, "broker-a", "broker-b");
        await using var console = await ConsoleProcess.StartAsync(cluster.NameServers, AclUserTests.Account);
        await using var browser = await BrowserSession.StartAsync(console);
        var (first, second) = (await browser.NewPageAsync(), await browser.NewPageAsync(390, "dark"));
        await BrowserSession.OpenAsync(first, "/acl");
        await first.Locator("#create-user").ClickAsync();
        await first.Locator("#user-name").FillAsync("shop");
        await first.Locator("#user-password").FillAsync("the-shops-secret");
        await first.Locator("#user-policies").FillAsync("Topic:Orders=Pub @10.0.0.*");
        await PressAsync(first, "Save");
        await Expect(first.Locator("[data-test=problem]")).ToContainTextAsync("10.0.0.*");
        await BrowserSession.ScreenshotAsync(first, "change-refused", fullPage: false);
        await first.Locator("#user-policies").FillAsync("Topic:Orders=Pub");
        await PressAsync(first, "Save");
        await Expect(first.Locator("#users")).ToContainTextAsync("Topic:Orders=Pub");
        await BrowserSession.OpenAsync(second, "/acl");
        await PressAsync(second, "Change shop");
        await second.Locator("#user-policies").FillAsync("Topic:Orders=Pub\nTopic:Mail=Pub");

        await PressAsync(first, "Change shop");
        await first.Locator("#user-policies").FillAsync("");
        await first.Locator(".mud-dialog").GetByText("Enabled").ClickAsync();
        await PressAsync(first, "Save");
        await Expect(first.Locator("#users")).ToContainTextAsync("disabled");
        await PressAsync(second, "Save");
        await Expect(second.Locator("[data-test=preview]")).ToContainTextAsync("Someone has changed");
        await BrowserSession.ScreenshotAsync(second, "change-meanwhile", fullPage: false);
        await PressAsync(second, "Confirm");

        var users = second.Locator("#users");
        await Expect(users).ToContainTextAsync("Topic:Mail=Pub");
        await Expect(users).ToContainTextAsync("disabled");
        await Expect(users).Not.ToContainTextAsync("Orders");
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task During_traffic_a_skip_spares_new_messages_and_a_deletion_asks_once_more()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        await using var shop = await ConsoleServices.StartAsync(cluster.NameServers);
        var topic = await cluster.TopicAsync(queues: 8);
        await shop.Groups.Create("billing", new()).SaveAsync();
        await cluster.Admin.Groups.SetOffsetAsync(cluster.Address(), topic, 0, "billing", 0, Ct);
        await shop.SendAsync(topic, 5);
        await using var console = await ConsoleProcess.StartAsync(cluster.NameServers);
        await using var browser = await BrowserSession.StartAsync(console);
        var page = await browser.NewPageAsync();
        var preview = page.Locator("[data-test=preview]");
        await BrowserSession.OpenAsync(page, $"/topics/{topic}?tab=consumers");

        await PressAsync(page, "Skip backlog");
        await Expect(preview).ToContainTextAsync("Skipped messages: 5");
        await shop.SendAsync(topic, 200);
        await page.Locator(".mud-dialog input").FillAsync("billing");
        await PressAsync(page, "Confirm");
        await Expect(page.Locator(".mud-dialog")).ToHaveCountAsync(0);
        Assert.Equal(200, (await cluster.Admin.Groups.GetProgressAsync("billing", topic, Ct)).Backlog);

        await PressAsync(page, "Delete");
        await Expect(page.GetByText("Messages that are still unread: 200")).ToBeInViewportAsync();
        await Expect(page.GetByText("Groups: billing")).ToBeInViewportAsync();
        await shop.SendAsync(topic, 1);
        await page.Locator(".mud-dialog input").FillAsync(topic);
        await page.GetByRole(AriaRole.Button, new() { Name = "Confirm" }).DblClickAsync();
        await Expect(page.GetByText("The topic still receives messages")).ToBeInViewportAsync();
        await BrowserSession.ScreenshotAsync(page, "change-renewed", fullPage: false);
        await shop.SendAsync(topic, 1);
        await PressAsync(page, "Confirm");

        await Expect(page.GetByText($"Deleted: {topic}")).ToBeVisibleAsync();
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task A_form_shows_brokers_that_differ_and_a_change_tells_of_its_missing_audit_entry()
    {
        using var folder = new TemporaryFolder();
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        var topic = await cluster.TopicAsync(queues: 2);
        var readOnly = new TopicConfig { TopicName = topic, ReadQueueNums = 8, WriteQueueNums = 8, Perm = PermName.Read };
        await cluster.Admin.Topics.CreateOrUpdateAsync(cluster.Address("broker-b"), readOnly, Ct);
        Directory.CreateDirectory(folder["data/audit.lock"]);
        await using var console = await ConsoleProcess.StartAsync(cluster.NameServers, "--data", folder["data"]);
        await using var browser = await BrowserSession.StartAsync(console);
        var page = await browser.NewPageAsync();
        await BrowserSession.OpenAsync(page, $"/topics/{topic}");

        await PressAsync(page, "Change");
        await Expect(page.Locator("[data-test=brokers]")).ToContainTextAsync("broker-b: Read queues 8, Write queues 8, read only");
        await page.GetByLabel("Read queues per broker").FillAsync("5000");
        await Expect(page.GetByRole(AriaRole.Button, new() { Name = "Save" })).ToBeDisabledAsync();
        await BrowserSession.ScreenshotAsync(page, "change-differs", fullPage: false);
        await page.GetByLabel("Read queues per broker").FillAsync("9");
        await PressAsync(page, "Save");

        await Expect(page.Locator("#audit-wrong")).ToBeVisibleAsync();
        var stored = (await cluster.Admin.Topics.ListAsync(Ct)).Single(one => one.Name == topic).Configs["broker-b"];
        Assert.Equal((9, 8, PermName.Read), (stored.ReadQueueNums, stored.WriteQueueNums, stored.Perm));
        Assert.Empty(browser.Errors);
    }

    private static Task PressAsync(IPage page, string button) =>
        page.GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).ClickAsync();
}
