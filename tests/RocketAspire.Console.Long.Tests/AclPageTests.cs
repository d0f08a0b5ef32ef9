using System.Net;
using Microsoft.Playwright;
using RocketAspire.Client;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>Clusters with access control.</summary>
public sealed class AclPageTests : TemporaryFolderCase
{
    private static readonly AclCredentials Owner = new("cluster-owner", "owner's own secret");
    private static readonly AclCredentials User = new("plain-user", "user's own secret");

    [Fact]
    public async Task With_a_wrong_secret_the_pages_name_the_account_and_not_the_secret()
    {
        await using var cluster = await StartAsync(Folder);
        await using var console = await ConsoleProcess.StartAsync(
            cluster.NameServers, "--access-key", Owner.AccessKey, "--secret-key", "not the secret");

        var page = "";
        await Eventually.TrueAsync("the page tells of the wrong secret", async () =>
            (page = WebUtility.HtmlDecode(await console.Http.GetStringAsync("/", Ct)))
                .Replace("</b> · ", "", StringComparison.Ordinal)
                .Contains("wrong secret key for account", StringComparison.Ordinal)
        );

        Assert.Contains("data-health=\"Refusing\"", page, StringComparison.Ordinal);
        Assert.Contains(Owner.AccessKey, page, StringComparison.Ordinal);
        Assert.DoesNotContain("not the secret", page, StringComparison.Ordinal);
        var check = WebUtility.HtmlDecode(await console.Http.GetStringAsync("/ops", Ct));
        Assert.Contains("broker refuses this console:", check, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_account_in_a_file_opens_the_cluster_and_no_page_tells_a_secret()
    {
        await using var cluster = await StartAsync(Folder);
        await File.WriteAllTextAsync(Folder["tools.yml"], $"accessKey: {Owner.AccessKey}\nsecretKey: {Owner.SecretKey}\n", Ct);
        await using var console = await ConsoleProcess.StartAsync(cluster.NameServers, "--account", Folder["tools.yml"]);

        await console.ShowsAsync("/", "data-health=\"Up\"");
        foreach (var path in (string[])["/", "/acl", "/ops", $"/?node={cluster.Address()}"])
        {
            var page = WebUtility.HtmlDecode(await console.Http.GetStringAsync(path, Ct));
            Assert.DoesNotContain(Owner.SecretKey, page, StringComparison.Ordinal);
            Assert.DoesNotContain(User.SecretKey, page, StringComparison.Ordinal);
        }

        Assert.Contains(User.AccessKey, await console.Http.GetStringAsync("/acl", Ct), StringComparison.Ordinal);
    }

    [Fact]
    public async Task In_a_browser_an_account_is_given_tested_and_used_and_another_one_made_and_deleted()
    {
        await using var cluster = await StartAsync(Folder);
        await using var console = await ConsoleProcess.StartAsync(cluster.NameServers);
        await using var browser = await BrowserSession.StartAsync(console);
        var page = await browser.NewPageAsync();
        await BrowserSession.OpenAsync(page, "/ops");
        await Assertions.Expect(page.Locator("#refused")).ToContainTextAsync("this console has none");
        await BrowserSession.ScreenshotAsync(page, "refused-1280");

        await page.Locator("#ops-change").ClickAsync();
        await ChooseAsync(page, Owner.AccessKey, "not the secret");
        await Assertions.Expect(page.Locator("#cluster-problem")).ToContainTextAsync("wrong secret key for account " + Owner.AccessKey);
        await ChooseAsync(page, Owner.AccessKey, Owner.SecretKey);
        await Assertions.Expect(page.Locator("#ops-account")).ToHaveTextAsync(Owner.AccessKey);
        await Assertions.Expect(page.Locator("#refused")).ToHaveCountAsync(0);

        await BrowserSession.OpenAsync(page, "/acl");
        await page.Locator("#create-account").ClickAsync();
        await page.Locator("#acl-name").FillAsync("brand-new");
        await page.Locator("#acl-secret").FillAsync("its new secret");
        await page.Locator("#acl-topics").FillAsync("orders=PUB|SUB\nledger=DENY");
        await BrowserSession.ScreenshotAsync(page, "acl-form-1280", fullPage: false);
        await page.GetByRole(AriaRole.Button, new() { Name = "Save" }).ClickAsync();
        await Assertions.Expect(page.Locator("tbody")).ToContainTextAsync(["brand-new", ""]);
        await Assertions.Expect(page.Locator("tbody").First).ToContainTextAsync("ledger=DENY");
        await BrowserSession.ScreenshotAsync(page, "acl-1280");
        Assert.Contains("brand-new", await File.ReadAllTextAsync(Folder["conf/plain_acl.yml"], Ct), StringComparison.Ordinal);

        await page.GetByRole(AriaRole.Button, new() { Name = "Delete brand-new" }).ClickAsync();
        await page.Locator(".mud-dialog input").FillAsync("brand-new");
        await page.GetByRole(AriaRole.Button, new() { Name = "Confirm" }).ClickAsync();
        await Assertions.Expect(page.Locator("tbody").First).Not.ToContainTextAsync("brand-new");
        Assert.DoesNotContain("its new secret", await page.ContentAsync(), StringComparison.Ordinal);
        Assert.Empty(browser.Errors);
    }

    private static async Task<EmbeddedCluster> StartAsync(TemporaryFolder home)
    {
        Directory.CreateDirectory(home["conf"]);
        var rules =
            $"accounts:\n- accessKey: {Owner.AccessKey}\n  secretKey: {Owner.SecretKey}\n  admin: true\n- accessKey: {User.AccessKey}\n  "
                + $"secretKey: {User.SecretKey}\n  defaultTopicPerm: PUB\n  topicPerms:\n  - orders=PUB|SUB\n";
        await File.WriteAllTextAsync(home["conf/plain_acl.yml"], rules, Ct);
        return await EmbeddedCluster.StartWithAsync($"aclEnable=true\nrocketmqHome={home.AsSetting()}");
    }

    private static async Task ChooseAsync(IPage page, string name, string secret)
    {
        await page.Locator("#cluster-key").FillAsync(name);
        await page.Locator("#cluster-secret").FillAsync(secret);
        await page.GetByRole(AriaRole.Button, new() { Name = "Test and save", Exact = true }).ClickAsync();
    }
}
