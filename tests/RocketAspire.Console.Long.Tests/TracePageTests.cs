using Microsoft.Playwright;
using RocketAspire.Client;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>The page of message traces.</summary>
public sealed class TracePageTests
{
    [Fact]
    public async Task A_message_is_followed_from_its_send_through_a_retry_to_each_group()
    {
        await using var data = await MessagesData.StartAsync();
        await data.ConsumeAsync("billing", failures: 1);
        await data.ConsumeAsync("audit");
        var sent = await data.SendAsync("order-7");
        await data.SendAsync("order-7");
        await data.Producer.SendInTransactionAsync(
            new RocketMQMessage(MessagesData.Topic, "x"u8.ToArray()) { Keys = ["in-transaction"] },
            static (_, _) => new(TransactionState.Unknown),
            Ct
        );
        await Eventually.TrueAsync("the trace of a send, a failed consumption and two that went well", async () =>
            (await data.Cluster.Admin.Traces.FindAsync(sent.MessageId, cancellationToken: Ct))
                is [{ Sends.Count: 1, Deliveries: var deliveries }]
            && deliveries.Count(static d => d.Took is not null) == 3
        );
        await Eventually.TrueAsync("the transaction's end", async () =>
            (await data.Cluster.Admin.Traces.FindAsync("in-transaction", cancellationToken: Ct))
                is [{ TransactionEnds.Count: > 1, Deliveries.Count: > 1 }]
        );

        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers);
        await using var browser = await BrowserSession.StartAsync(console);
        var page = browser.Page;
        await browser.OpenAsync("/messages/trace?id=order-7");
        await Assertions.Expect(page.Locator("tbody tr")).ToHaveCountAsync(2);
        await page.GetByRole(AriaRole.Link, new() { Name = sent.MessageId }).ClickAsync();
        await Assertions.Expect(page.Locator("#trace .wide [data-mark='Good']")).ToHaveCountAsync(4);
        await Assertions.Expect(page.Locator("#trace .wide [data-mark='Bad']")).ToHaveCountAsync(1);
        await Assertions.Expect(page.GetByText("returned for retry", new() { Exact = true })).ToBeVisibleAsync();
        await Assertions.Expect(page.GetByText("Consumed · retry 1")).ToBeVisibleAsync();

        await page.GetByRole(AriaRole.Link, new() { Name = "Message", Exact = true }).ClickAsync();
        await Assertions.Expect(page.Locator("#message")).ToContainTextAsync(sent.MessageId);
        await page.Locator("#message").GetByRole(AriaRole.Link, new() { Name = "Trace", Exact = true }).ClickAsync();
        await Assertions.Expect(page.Locator("#trace")).ToContainTextAsync(sent.MessageId);

        await browser.CheckLooksAsync([
            ("trace", $"/messages/trace?id={sent.MessageId}", "#trace"),
            ("trace-transaction", "/messages/trace?id=in-transaction", "#trace"),
            ("trace-none", "/messages/trace?id=unknown", "#no-trace"),
        ]);
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task A_page_shows_that_its_console_restarted_and_repeats_no_action()
    {
        await using var data = await MessagesData.StartAsync();
        var url = $"http://127.0.0.1:{FreePorts.Next()}";
        var first = await ConsoleProcess.StartAsync(data.Cluster.NameServers, "--urls", url);
        await using var browser = await BrowserSession.StartAsync(first);
        var page = browser.Page;
        await browser.OpenAsync("/topics/orders");
        await page.GetByRole(AriaRole.Tab, new() { Name = "Send a message" }).ClickAsync();
        await page.Locator("#send-body").FillAsync("once");
        await page.Locator("#send-body").BlurAsync();
        await page.Locator("#send").ClickAsync();
        await Assertions.Expect(page.Locator("#sent")).ToContainTextAsync("Ok");
        await first.DisposeAsync();
        await Assertions.Expect(page.Locator("#components-reconnect-modal")).ToContainTextAsync("the console repeats none of them");
        await Assertions.Expect(page.Locator("#components-reconnect-modal")).ToBeVisibleAsync();
        await page.Locator("#send").ClickAsync(new() { Force = true });

        await using var second = await ConsoleProcess.StartAsync(data.Cluster.NameServers, "--urls", url);
        await Assertions.Expect(page.Locator("#reloaded")).ToBeVisibleAsync();
        await BrowserSession.ScreenshotAsync(page, "reloaded-1280-light-en");
        await page.Locator("#reloaded button").ClickAsync();
        await Assertions.Expect(page.Locator("#reloaded")).ToBeHiddenAsync();
        Assert.Single(await data.Cluster.ReadAsync(MessagesData.Topic));
    }
}
