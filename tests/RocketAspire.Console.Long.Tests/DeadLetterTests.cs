using System.Text;
using System.Text.Json;
using Microsoft.Playwright;
using RocketAspire.Client;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>The page of dead letters.</summary>
public sealed class DeadLetterTests
{
    private const string Group = "billing";

    [Fact]
    public async Task Dead_letters_are_listed_and_exported()
    {
        await using var data = await MessagesData.StartAsync();
        await data.BuryAsync(Group, 30);
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers);
        await using var browser = await BrowserSession.StartAsync(console);
        var page = browser.Page;

        await browser.OpenAsync("/messages/dead");
        await Assertions.Expect(page.Locator("tbody tr")).ToContainTextAsync("30");
        await page.GetByRole(AriaRole.Link, new() { Name = Group }).ClickAsync();
        await Assertions.Expect(page.Locator("#dead tbody tr")).ToHaveCountAsync(20);
        Assert.Equal(30, JsonDocument.Parse(await DownloadAsync(page, "#export-json")).RootElement.GetArrayLength());
        var csv = await DownloadAsync(page, "#export-csv");
        Assert.Contains("\"'=cmd|' /C calc'!A0\"", csv, StringComparison.Ordinal);
        Assert.Contains("\"base64\"", csv, StringComparison.Ordinal);

        await browser.CheckLooksAsync([
            ("dead-groups", "/messages/dead", "tbody tr"),
            ("dead", "/messages/dead?group=" + Group, "#dead tbody tr"),
        ]);
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task Scripts_in_names_and_bodies_are_shown_as_text_on_the_pages_of_messages()
    {
        await using var data = await MessagesData.StartAsync();
        var sent = await data.Producer.SendAsync(
            new RocketMQMessage(MessagesData.Topic, Encoding.UTF8.GetBytes(MessagesData.Script))
            {
                Tag = MessagesData.Script,
                Keys = ["<b>key</b>"],
                Properties = new Dictionary<string, string> { [MessagesData.Script] = MessagesData.Script },
            },
            Ct
        );
        await Eventually.TrueAsync("the message can be found", async () =>
            (await data.Cluster.Admin.Messages.FindByKeyAsync(MessagesData.Topic, "<b>key</b>", cancellationToken: Ct)).Count == 1
        );
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers);
        await using var browser = await BrowserSession.StartAsync(console);

        foreach (
            var path in (string[])
                [
                    "/messages?topic=orders",
                    $"/messages?topic=orders&id={sent.MessageId}",
                    "/messages/trace?id=" + Uri.EscapeDataString("<b>key</b>"),
                    "/messages/dead?group=" + Uri.EscapeDataString(MessagesData.Script),
                ]
        )
        {
            await browser.OpenAsync(path);
            Assert.NotEqual("run", await browser.Page.TitleAsync());
            Assert.Equal(0, await browser.Page.Locator("main b").Filter(new() { HasText = "key" }).CountAsync());
        }

        Assert.Empty(browser.Errors);
    }

    private static async Task<string> DownloadAsync(IPage page, string button)
    {
        await Assertions.Expect(page.Locator(button)).ToBeEnabledAsync();
        var file = await page.RunAndWaitForDownloadAsync(() => page.Locator(button).ClickAsync());
        return await File.ReadAllTextAsync(await file.PathAsync(), Ct);
    }
}
