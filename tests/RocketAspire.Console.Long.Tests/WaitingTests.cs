using System.Text.RegularExpressions;
using Microsoft.Playwright;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>The page of messages that brokers don't deliver yet.</summary>
public sealed class WaitingTests
{
    [Fact]
    public async Task Delayed_timed_and_half_messages_are_seen_with_their_topic_and_when_they_come_and_one_given_up_is_asked_about_again()
    {
        await using var data = await MessagesData.StartAsync();
        var producer = data.Producer;
        for (var i = 0; i < 3; i++)
        {
            await producer.SendAsync(
                new RocketMQMessage(MessagesData.Topic, "later"u8.ToArray()) { Keys = [$"later-{i}"], DelayLevel = 18 },
                Ct
            );
        }
        await producer.SendAsync(new RocketMQMessage(MessagesData.Topic, "soon"u8.ToArray()) { Keys = ["soon"], DelayLevel = 1 }, Ct);
        await producer.SendAsync(
            new RocketMQMessage(MessagesData.Topic, "timed"u8.ToArray()) { Keys = ["at-a-time"], DeliverAfter = TimeSpan.FromHours(3) },
            Ct
        );
        await producer.SendInTransactionAsync(
            new RocketMQMessage(MessagesData.Topic, "x"u8.ToArray()) { Keys = ["decided"] },
            static (_, _) => new(TransactionState.Rollback),
            Ct
        );
        await Eventually.TrueAsync("a short delay is over", async () =>
            (await data.Cluster.Admin.Messages.FindByKeyAsync(MessagesData.Topic, "soon", cancellationToken: Ct)).Count == 1
        );

        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers);
        await using var browser = await BrowserSession.StartAsync(console);
        var page = browser.Page;
        await browser.OpenAsync("/messages/waiting?kind=half");
        // This transaction stays open until the broker gives up.
        await producer.SendInTransactionAsync(
            new RocketMQMessage(MessagesData.Topic, "x"u8.ToArray()) { Keys = ["undecided"] },
            static (_, _) => new(TransactionState.Unknown),
            Ct
        );
        await Assertions.Expect(page.Locator("#waiting tbody tr")).ToHaveCountAsync(1);
        await Assertions.Expect(page.Locator("#waiting tbody")).ToContainTextAsync("undecided");
        await BrowserSession.ScreenshotAsync(page, "waiting-half-1280-light-en");

        await browser.OpenAsync("/messages/waiting");
        await Assertions.Expect(page.Locator("#waiting tbody tr")).ToHaveCountAsync(3);
        await Assertions.Expect(page.Locator("#waiting tbody tr").First).ToContainTextAsync(new Regex(@"in\s+1\sh\s\d+\smin"));
        await Assertions.Expect(page.Locator("#waiting tbody tr").First).ToContainTextAsync("orders");
        await page.GetByRole(AriaRole.Link, new() { Name = "Timed" }).ClickAsync();
        await Assertions.Expect(page.Locator("#waiting tbody tr")).ToHaveCountAsync(1);
        await Assertions.Expect(page.Locator("#waiting tbody")).ToContainTextAsync("at-a-time");
        await Assertions.Expect(page.Locator("#waiting tbody")).ToContainTextAsync(new Regex(@"in\s+2\sh\s\d+\smin"));

        await page.GetByRole(AriaRole.Link, new() { Name = "Given up" }).ClickAsync();
        await Assertions.Expect(page.Locator("#waiting tbody tr")).ToHaveCountAsync(1);
        await browser.CheckLooksAsync([
            ("waiting-delayed", "/messages/waiting", "#waiting tbody"),
            ("waiting-timed", "/messages/waiting?kind=timed", "#waiting tbody"),
            ("waiting-given-up", "/messages/waiting?kind=given-up", "#waiting tbody"),
        ]);
        await page.GetByRole(AriaRole.Button, new() { Name = "Check again" }).ClickAsync();
        await page.Locator(".mud-dialog input").FillAsync("orders");
        await page.GetByRole(AriaRole.Button, new() { Name = "Confirm" }).ClickAsync();
        await Assertions.Expect(page.GetByText("Already requested").First).ToBeVisibleAsync();
        await Eventually.TrueAsync("it is given up once more", async () =>
            (await data.Cluster.Admin.Topics.GetStatusAsync(TopicNames.TransCheckMaxTime, Ct)).Sum(static queue => queue.Value.MaxOffset)
            == 2
        );
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task A_phone_shows_due_times_and_problems_without_scrolling_sideways()
    {
        await using var data = await MessagesData.StartAsync();
        for (var i = 0; i < 8; i++)
            await data.Producer.SendAsync(new RocketMQMessage(MessagesData.Topic, "later"u8.ToArray()) { DelayLevel = 18 }, Ct);
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers);
        await using var browser = await BrowserSession.StartAsync(console);
        var phone = await browser.NewPageAsync(390);
        await BrowserSession.OpenAsync(phone, "/messages/waiting");
        await Assertions.Expect(phone.Locator("#waiting tbody tr")).ToHaveCountAsync(8);
        await AssertFitsAsync(phone, "#waiting .table", "waiting-delayed");

        await data.Cluster.StopBrokerAsync("broker-b");

        await Assertions.Expect(phone.Locator("#waiting")).ToContainTextAsync("Not included, because they don't answer: broker-b");
        await BrowserSession.OpenAsync(phone, "/alerts");
        await AssertFitsAsync(phone, "#problems", "problems");
    }

    private static async Task AssertFitsAsync(IPage phone, string table, string name)
    {
        await phone.Locator($"{table} tbody tr").First.WaitForAsync();
        await BrowserSession.ScreenshotAsync(phone, $"{name}-390-light-en");
        Assert.Equal(0, await phone.Locator(table).EvaluateAsync<int>("box => box.scrollWidth - box.clientWidth"));
    }
}
