using System.Net;
using Microsoft.Playwright;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>Clusters with users and policies (ACL 2.0).</summary>
public sealed class UserPageTests
{
    [Fact]
    public async Task In_a_browser_a_user_is_made_changed_and_deleted_on_all_brokers()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync(AclUserTests.Settings, "broker-a", "broker-b");
        await using var console = await ConsoleProcess.StartAsync(cluster.NameServers, AclUserTests.Account);
        await using var browser = await BrowserSession.StartAsync(console);
        var page = await browser.NewPageAsync();
        await BrowserSession.OpenAsync(page, "/acl");
        await page.Locator("#create-user").ClickAsync();
        await page.Locator("#user-name").FillAsync("shop");
        await page.Locator("#user-password").FillAsync("the-shops-secret");
        await page.Locator("#user-policies").FillAsync("Topic:orders*=Pub|Sub\nTopic:ledger=Deny\nGroup:*=Sub @10.0.0.0/8");
        await BrowserSession.ScreenshotAsync(page, "user-form-1280", fullPage: false);
        await page.GetByRole(AriaRole.Button, new() { Name = "Save" }).ClickAsync();
        var users = page.Locator("#users");
        await Assertions.Expect(users).ToContainTextAsync("Group:*=Sub @10.0.0.0/8");
        await Assertions.Expect(users).ToContainTextAsync("2 / 2");
        await BrowserSession.ScreenshotAsync(page, "users-1280");

        await page.GetByRole(AriaRole.Button, new() { Name = "Change shop" }).ClickAsync();
        await page.Locator("#user-policies").FillAsync("Topic:orders*=Pub");
        await page.GetByRole(AriaRole.Button, new() { Name = "Save" }).ClickAsync();
        await Assertions.Expect(users).Not.ToContainTextAsync("ledger");
        await Assertions.Expect(users).ToContainTextAsync("Topic:orders*=Pub");
        Assert.DoesNotContain("secret", WebUtility.HtmlDecode(await page.ContentAsync()), StringComparison.Ordinal);

        await page.GetByRole(AriaRole.Button, new() { Name = "Delete shop" }).ClickAsync();
        await page.Locator(".mud-dialog input").FillAsync("shop");
        await page.GetByRole(AriaRole.Button, new() { Name = "Confirm" }).ClickAsync();
        await Assertions.Expect(users).Not.ToContainTextAsync("shop");
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task A_console_that_only_reads_offers_no_changes()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync(AclUserTests.Settings);
        await using var console = await ConsoleProcess.StartAsync(cluster.NameServers, [.. AclUserTests.Account, "--read-only", "true"]);
        var page = await console.ShowsAsync("/acl", "id=\"users\"");
        Assert.Contains("super user", page, StringComparison.Ordinal);
        Assert.DoesNotContain("create-user", page, StringComparison.Ordinal);
        Assert.DoesNotContain("Delete root", page, StringComparison.Ordinal);
        Assert.DoesNotContain("roots-own-secret", page, StringComparison.Ordinal);
    }
}
