using System.Text.RegularExpressions;
using Microsoft.Playwright;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;
using static Microsoft.Playwright.Assertions;

namespace RocketAspire.Journeys.Tests;

/// <summary>The console in a browser, on two masters. No double click does anything twice.</summary>
public sealed class ConsoleJourney : IClassFixture<SharedBrowser>
{
    private const string Topic = "traced";
    private const string Group = "billing";

    /// <summary>More than one page of the list.</summary>
    private const int Letters = 30;

    [Fact]
    public async Task An_operator_sends_and_traces_a_message_resends_dead_letters_resets_a_group_and_deletes_a_topic()
    {
        BrowserSession.SkipWithoutChromium();
        await using var data = await MessagesData.StartAsync();
        var delivered = await data.BuryAsync(Group, Letters);
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers, "--poll", "0.5");
        await using var browser = await BrowserSession.StartAsync(console);

        await SendAndTraceAsync(browser.Page, data);
        await ResendAsync(browser.Page, delivered);
        await ResetAsync(browser.Page, data.Cluster);
        Assert.Single(await data.Cluster.ReadAsync(Topic));
        await DeleteAsync(browser.Page);

        Assert.Equal((Letters, Letters), (delivered.Count, delivered.Distinct().Count()));
        Assert.Empty(browser.Errors);
    }

    private static async Task SendAndTraceAsync(IPage page, MessagesData data)
    {
        await BrowserSession.OpenAsync(page, "/topics");
        await Button(page, "Create topic").DblClickAsync();
        await page.Locator("#topic-name").FillAsync(Topic);
        await Button(page, "Save").ClickAsync();
        await Expect(page).ToHaveURLAsync(new Regex($"/topics/{Topic}$"));
        await data.ConsumeAsync("watchers", topic: Topic);

        await page.GetByRole(AriaRole.Tab, new() { Name = "Send a message" }).ClickAsync();
        await page.Locator("#send-keys").FillAsync("follow-me");
        await page.Locator("#send-body").FillAsync("""{"hello":"console"}""");
        await page.Locator("#send-body").BlurAsync();
        // The broker may store the message before the second click.
        await page.Locator("#send").DblClickAsync(new() { Delay = 60 });
        await Expect(page.Locator("#sent")).ToContainTextAsync("Ok");
        await Eventually.TrueAsync("the consumer's trace", async () =>
            (await data.Cluster.Admin.Traces.FindAsync("follow-me", cancellationToken: Ct))
                .Any(static trace => trace.Deliveries.Any(static delivery => delivery.Took is not null)));

        await BrowserSession.OpenAsync(page, $"/messages?topic={Topic}&key=follow-me");
        await page.Locator("tbody a").First.ClickAsync();
        await Expect(page.Locator("pre.body")).ToContainTextAsync("\"hello\": \"console\"");
        await page.Locator("#message").GetByRole(AriaRole.Link, new() { Name = "Trace", Exact = true }).ClickAsync();
        await Expect(page.Locator("#trace .wide [data-mark='Good']")).ToHaveCountAsync(2);
        await Expect(page.GetByText("The producer records no traces")).ToBeVisibleAsync();
    }

    private static async Task ResendAsync(IPage page, IReadOnlyCollection<string> delivered)
    {
        await BrowserSession.OpenAsync(page, "/messages/dead?group=" + Group);
        await Expect(page.Locator("#dead tbody tr")).ToHaveCountAsync(20);
        await page.Locator("#dead tbody input[type=checkbox]").Nth(3).CheckAsync();
        await Expect(page.Locator("#resend")).ToContainTextAsync("(1)");
        await ConfirmAsync(presses: 2, "1 resent");
        await Eventually.TrueAsync("the chosen letter at its group", () => delivered.Count == 1);
        await Expect(page.Locator("#dead tbody .badge.good")).ToHaveCountAsync(1);

        await ConfirmAsync(presses: 1, $"{Letters - 1} resent · 1 skipped");
        await Eventually.TrueAsync("all letters at their group", () => delivered.Count == Letters);
        await BrowserSession.OpenAsync(page, "/messages/dead?group=" + Group);
        await Expect(page.Locator("#dead tbody .badge.good")).ToHaveCountAsync(20);

        async Task ConfirmAsync(int presses, string result)
        {
            await page.Locator("#resend").ClickAsync();
            await page.Locator("[data-test=confirm]").FillAsync(Group);
            await Button(page, "Confirm").ClickAsync(new() { ClickCount = presses });
            await Expect(page.Locator("[data-work='Done']").First).ToContainTextAsync(result);
        }
    }

    /// <summary>No client of this group is connected, so the reset changes the stored offsets.</summary>
    private static async Task ResetAsync(IPage page, EmbeddedCluster cluster)
    {
        const string Replayed = "replayed";
        await cluster.Admin.Groups.CreateOrUpdateAsync(new() { GroupName = Replayed }, cancellationToken: Ct);
        foreach (var (queue, bounds) in await cluster.Admin.Topics.GetStatusAsync(MessagesData.Topic, Ct))
        {
            await cluster.Admin.Groups.SetOffsetAsync(
                cluster.Address(queue.BrokerName), queue.Topic, queue.QueueId, Replayed, bounds.MaxOffset, Ct);
        }

        await BrowserSession.OpenAsync(page, "/consumers/" + Replayed);
        await page.GetByRole(AriaRole.Button, new() { Name = "Reset", Exact = true }).First.ClickAsync();
        await Button(page, "From the beginning").ClickAsync();
        await Expect(Button(page, "Confirm")).ToBeDisabledAsync();
        await page.Locator(".mud-dialog .mud-input input").FillAsync(Replayed);
        await Button(page, "Confirm").ClickAsync();

        await Expect(page.Locator(".tile .value").First).ToHaveTextAsync($"{Letters}");
        Assert.Equal(Letters, (await cluster.Admin.Groups.GetProgressAsync(Replayed, MessagesData.Topic, Ct)).Backlog);
    }

    private static async Task DeleteAsync(IPage page)
    {
        await BrowserSession.OpenAsync(page, "/topics/" + Topic);
        await Button(page, "Delete").DblClickAsync();
        await Expect(Button(page, "Confirm")).ToBeDisabledAsync();
        await page.Locator(".mud-dialog input").FillAsync(Topic);
        await Button(page, "Confirm").ClickAsync();
        await Expect(page).ToHaveURLAsync(new Regex("/topics$"));
        await Expect(page.GetByRole(AriaRole.Link, new() { Name = Topic, Exact = true })).ToHaveCountAsync(0);
    }

    private static ILocator Button(IPage page, string name) => page.GetByRole(AriaRole.Button, new() { Name = name });
}
