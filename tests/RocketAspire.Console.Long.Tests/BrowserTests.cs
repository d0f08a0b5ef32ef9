using Microsoft.Playwright;
using RocketAspire.Client;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>The pages in Debian's Chromium. Screenshots are left in artifacts/console.</summary>
public sealed class BrowserTests
{
    private static readonly (string Name, string Path)[] Pages =
    [
        ("cluster", "/"),
        ("dashboard", "/dashboard"),
        ("topics", "/topics"),
        ("topic", "/topics/orders"),
        ("consumers", "/consumers"),
        ("group", "/consumers/billing"),
        ("producers", "/producers"),
        ("messages", "/messages?topic=orders"),
        ("ops", "/ops"),
        ("acl", "/acl"),
        ("audit", "/audit"),
        ("search", "/search?q=order-7"),
    ];

    [Fact]
    public async Task Each_page_renders_without_errors_wide_and_narrow_in_both_languages()
    {
        await using var data = await SampleData.StartAsync();
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers);
        await using var browser = await BrowserSession.StartAsync(console);

        foreach (var (width, theme, language) in ((int, string, string)[])[(1280, "light", "en"), (390, "dark", "zh")])
        {
            var page = await browser.NewPageAsync(width, theme, language);
            foreach (
                var (name, path) in Pages
                    .Append(("details", "/?node=" + data.Cluster.Address()))
                    .Append(("message", $"/messages?topic=orders&id={data.MessageId}"))
            )
            {
                await data.SendAsync(8);
                await BrowserSession.OpenAsync(page, path);
                await BrowserSession.ScreenshotAsync(page, $"{name}-{width}-{theme}-{language}", fullPage: name is not "details");
                var overflow = await page.EvaluateAsync<int>(
                    "() => document.documentElement.scrollWidth - document.documentElement.clientWidth"
                );
                if (overflow > 0) browser.Errors.Add($"{path} is {overflow} pixels wider than {width}");
            }
        }

        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task The_keyboard_alone_fills_a_dialog_and_closes_a_drawer()
    {
        await using var data = await SampleData.StartAsync();
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers);
        await using var browser = await BrowserSession.StartAsync(console);
        var page = browser.Page;
        await BrowserSession.OpenAsync(page, "/topics");
        var create = page.GetByRole(AriaRole.Button, new() { Name = "Create topic" });
        await create.ClickAsync();
        await Assertions.Expect(page.Locator("#topic-name")).ToBeFocusedAsync();
        // As Blazor does when it has rendered a new page.
        await page.EvaluateAsync("() => { const heading = document.querySelector('h1'); heading.tabIndex = -1; heading.focus(); }");
        await Assertions.Expect(page.Locator("#topic-name")).ToBeFocusedAsync();
        await BrowserSession.EscapeDialogAsync(page);
        await Assertions.Expect(create).ToBeFocusedAsync();
        await page.Keyboard.PressAsync("Enter");
        await Assertions.Expect(page.Locator("#topic-name")).ToBeFocusedAsync();
        await page.Keyboard.TypeAsync("typed");
        await page.Keyboard.PressAsync("Enter");
        await Assertions.Expect(page).ToHaveURLAsync(new System.Text.RegularExpressions.Regex("/topics/typed$"));

        await BrowserSession.OpenAsync(page, "/?node=" + data.Cluster.Address());
        var drawer = page.Locator(".mud-drawer--open .drawer-body");
        await Assertions.Expect(drawer).ToBeVisibleAsync();
        await page.Keyboard.PressAsync("Escape");
        await Assertions.Expect(drawer).ToHaveCountAsync(0);
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task A_topic_whose_queues_are_changed_keeps_its_kind()
    {
        await using var data = await SampleData.StartAsync();
        var topic = new TopicConfig { TopicName = "chats", Attributes = new(StringComparer.Ordinal) { ["message.type"] = "LITE" } };
        await data.Cluster.Admin.Topics.CreateOrUpdateAsync(topic, cancellationToken: Ct);
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers);
        await using var browser = await BrowserSession.StartAsync(console);
        await BrowserSession.OpenAsync(browser.Page, "/topics/chats");
        await browser.Page.GetByRole(AriaRole.Button, new() { Name = "Change" }).ClickAsync();
        await browser.Page.GetByLabel("Read queues per broker").FillAsync("20");
        await browser.Page.GetByRole(AriaRole.Button, new() { Name = "Save" }).ClickAsync();
        TopicConfig? changed = null;
        await Eventually.TrueAsync("the new number of queues", async () =>
        {
            changed = (await data.Cluster.Admin.Topics.ListAsync(Ct)).Single(static one => one.Name == "chats").Configs["broker-a"];
            return changed.ReadQueueNums == 20;
        });
        Assert.Equal("LITE", changed!.Attributes!["message.type"]);
    }

    [Fact]
    public async Task The_picture_changes_by_itself_when_a_master_dies_and_comes_back()
    {
        await using var data = await SampleData.StartAsync();
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers);
        await using var browser = await BrowserSession.StartAsync(console);
        var page = browser.Page;
        await BrowserSession.OpenAsync(page, "/");
        var node = page.Locator($".wide [data-node='{data.Cluster.Address("broker-b")}']");
        await Assertions.Expect(node).ToHaveAttributeAsync("data-health", "Up");

        await data.Cluster.StopBrokerAsync("broker-b");
        await Assertions.Expect(node).Not.ToHaveAttributeAsync("data-health", "Up");
        await BrowserSession.ScreenshotAsync(page, "dead-1280");
        await data.Cluster.StartBrokerAsync("broker-b");
        await Assertions.Expect(node).ToHaveAttributeAsync("data-health", "Up");
    }
}
