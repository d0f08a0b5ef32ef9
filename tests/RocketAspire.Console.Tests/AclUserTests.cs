using System.Net;
using Microsoft.Playwright;
using RocketAspire.Client;
using RocketAspire.Console.Cluster;
using RocketAspire.Operations;
using RocketAspire.Protocol.Bodies;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Tests;

/// <summary>Clusters with users and policies (ACL 2.0).</summary>
public sealed class AclUserTests
{
    private const string Settings = """
        authenticationEnabled=true
        authorizationEnabled=true
        initAuthenticationUser={"username":"root","password":"roots-own-secret"}
        """;

    private static readonly string[] Account = ["--access-key", "root", "--secret-key", "roots-own-secret"];

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Run", "Full")]
    public async Task In_a_browser_a_user_is_made_changed_and_deleted_on_all_brokers()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync(Settings, "broker-a", "broker-b");
        await using var console = await ConsoleProcess.StartAsync(cluster.NameServers, Account);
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
    public async Task An_edit_removes_a_permission_on_the_running_brokers_although_a_group_is_missing()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync(Settings);
        await using var connection = new RocketMQConnection(
            new() { NameServers = [cluster.NameServers], Credentials = new(Account[1], Account[3]), RequestTimeout = Eventually.Limit });
        var admin = new RocketMQAdmin(connection, new() { Expected = static () => [new("broker-b")] });
        var call = new OperationContext(connection, admin, admin, "tests", Ct);
        PolicyEntryInfo[] rules = [new("Topic:kept", ["Pub"], [], AclInfo.Allow), new("Topic:removed", ["Pub"], [], AclInfo.Allow)];
        var creation = new UserEdit(new("shop", "the-shops-secret", UserInfo.Normal), rules, [], null);
        await Assert.ThrowsAsync<RocketMQPartialChangeException>(() => creation.SaveAsync(call));
        var edit = creation with { Custom = [rules[0]], Before = new("shop", false, false, rules, [], [], false) };

        await Assert.ThrowsAsync<RocketMQPartialChangeException>(() => edit.SaveAsync(call));

        Assert.Equal("Topic:kept", Assert.Single(await AccountOps.RulesAsync(call, cluster.Address(), "shop", null)).Resource);
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task A_console_that_only_reads_offers_no_changes()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync(Settings);
        await using var console = await ConsoleProcess.StartAsync(cluster.NameServers, [.. Account, "--read-only", "true"]);
        var page = "";
        await Eventually.TrueAsync("the users are shown", async () =>
            (page = await console.Http.GetStringAsync("/acl", Ct)).Contains("id=\"users\"", StringComparison.Ordinal)
        );
        Assert.Contains("super user", page, StringComparison.Ordinal);
        Assert.DoesNotContain("create-user", page, StringComparison.Ordinal);
        Assert.DoesNotContain("Delete root", page, StringComparison.Ordinal);
        Assert.DoesNotContain("roots-own-secret", page, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Topic:orders*=pub | sub", "Topic:orders*=Pub|Sub")]
    [InlineData("Topic:ledger = Deny", "Topic:ledger=Deny")]
    [InlineData("Topic:ledger=deny All", "Topic:ledger=Deny")]
    [InlineData("Group:a=Deny Sub|Get @ 10.0.0.0/8, ::1", "Group:a=Deny Sub|Get @10.0.0.0/8,::1")]
    [InlineData("*=All", "*=All")]
    [InlineData("orders=Pub", null)]
    [InlineData("Topic:=Pub", null)]
    [InlineData("Topic:a=Publish", null)]
    [InlineData("Topic:a=", null)]
    [InlineData("Topic:a=Pub @", null)]
    public void A_policy_is_a_line(string line, string? expected)
    {
        var read = PolicyLine.Parse(line);
        Assert.Equal(expected, read is null ? null : PolicyLine.Text(read));
        if (line.Contains("eny", StringComparison.Ordinal)) Assert.Equal(AclInfo.Deny, read!.Decision);
    }
}
