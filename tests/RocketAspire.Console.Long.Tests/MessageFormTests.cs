using System.Text;
using Microsoft.Playwright;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>Sending and showing messages, also large ones, and concurrent edits.</summary>
public sealed class MessageFormTests
{
    [Fact]
    public async Task A_large_body_is_sent_to_its_sharding_keys_queue_and_one_over_the_brokers_limit_is_told_before_it_is_sent()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("maxMessageSize=400000", "broker-a", "broker-b");
        var topic = await cluster.TopicAsync(queues: 5);
        await using var console = await ConsoleProcess.StartAsync(cluster.NameServers);
        await using var browser = await BrowserSession.StartAsync(console);
        var page = browser.Page;
        await browser.OpenAsync("/topics/" + topic);
        await page.GetByRole(AriaRole.Tab, new() { Name = "Send a message" }).ClickAsync();
        await Assertions.Expect(page.GetByText("390.6 KiB")).ToBeVisibleAsync();

        await page.Locator("#send-sharding").FillAsync("customer-4718");
        // "customer-4718".hashCode() is 2103202937, of ten queues the eighth.
        await Assertions.Expect(page.GetByText("→ broker-b:2")).ToBeVisibleAsync();
        await page.Locator("#send-body").FillAsync(string.Concat(Enumerable.Repeat("火", 200_000)));
        await Assertions.Expect(page.Locator("#send-size")).ToContainTextAsync("600,000 B");
        await Assertions.Expect(page.Locator("#send-size")).ToHaveClassAsync("bad");
        await page.Locator("#send-body").BlurAsync();
        await page.Locator("#send").ClickAsync();
        await Assertions.Expect(page.GetByText("was not sent: 600,000 > 400,000")).ToBeVisibleAsync();

        await page.Locator("#send-body").FillAsync(string.Concat(Enumerable.Repeat("火", 100_000)));
        await page.Locator("#send-properties").FillAsync("DELAY=3");
        await page.Locator("#send-properties").BlurAsync();
        await page.Locator("#send").ClickAsync();
        await Assertions.Expect(page.GetByText("RocketMQ sets this property itself")).ToBeVisibleAsync();
        await page.Locator("#send-properties").FillAsync("region=eu");
        await page.Locator("#send-properties").BlurAsync();
        await BrowserSession.ScreenshotAsync(page, "send-1280-light-en");
        await page.Locator("#send").ClickAsync();
        await Assertions.Expect(page.Locator("#sent")).ToContainTextAsync("broker-b:2");

        var message = Assert.Single(await cluster.ReadAsync(topic));
        Assert.Equal(
            (300_000, 2, "eu", "customer-4718"),
            (message.Body.Length, message.Queue.QueueId, message.Property("region"), message.Property(MessageProperties.ShardingKey))
        );
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task A_body_of_ten_megabytes_is_shown_in_part_and_downloaded_whole()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("maxMessageSize=12000000");
        var topic = await cluster.TopicAsync(queues: 1);
        var body = new byte[10_000_000];
        new Random(7).NextBytes(body);
        await using var producer = await RocketMQProducer.StartAsync(
            cluster.Producer() with
            {
                MaxMessageBytes = 12_000_000,
                SendTimeout = TimeSpan.FromSeconds(20),
                RequestTimeout = TimeSpan.FromSeconds(20),
            },
            Ct
        );
        var sent = await producer.SendAsync(new RocketMQMessage(topic, body), Ct);
        await cluster.ReadAsync(topic, 1);
        await using var console = await ConsoleProcess.StartAsync(cluster.NameServers);
        await using var browser = await BrowserSession.StartAsync(console);
        var page = browser.Page;

        await browser.OpenAsync($"/messages?topic={topic}&id={sent.MessageId}");
        await Assertions.Expect(page.Locator("#body-cut")).ToContainTextAsync("16 KiB");
        await Assertions.Expect(page.Locator("pre.hex")).ToContainTextAsync("000010");
        await page.GetByText("Text", new() { Exact = true }).ClickAsync();
        await Assertions.Expect(page.Locator("#body-cut")).ToContainTextAsync("64 KiB");
        Assert.InRange((await console.Http.GetStringAsync($"/messages?topic={topic}&id={sent.MessageId}", Ct)).Length, 1, 1_500_000);
        var file = await page.RunAndWaitForDownloadAsync(() => page.Locator("#download-body").ClickAsync());
        Assert.Equal(body, await File.ReadAllBytesAsync(await file.PathAsync(), Ct));
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task A_body_is_shown_in_the_encoding_that_the_user_chooses()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("", "broker-a");
        var topic = await cluster.TopicAsync(queues: 1);
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        var body = CodePagesEncodingProvider.Instance.GetEncoding("gbk")!.GetBytes("订单已发货");
        var sent = await producer.SendAsync(new RocketMQMessage(topic, body), Ct);
        await cluster.ReadAsync(topic, 1);
        await using var console = await ConsoleProcess.StartAsync(cluster.NameServers);
        await using var browser = await BrowserSession.StartAsync(console);

        await browser.OpenAsync($"/messages?topic={topic}&id={sent.MessageId}");
        await Assertions.Expect(browser.Page.Locator("pre.hex")).ToContainTextAsync("b6 a9");
        await browser.Page.Locator("#body-encoding").SelectOptionAsync("GB18030");

        await Assertions.Expect(browser.Page.Locator("pre.body")).ToHaveTextAsync("订单已发货");
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task A_message_is_consumed_directly_by_the_client_that_was_chosen()
    {
        await using var data = await MessagesData.StartAsync();
        await data.ConsumeAsync("billing");
        var sent = await data.SendAsync("order-1");
        await Eventually.TrueAsync("the message is consumed", async () =>
            (await data.Cluster.Admin.Groups.GetProgressAsync("billing", MessagesData.Topic, Ct)) is { Queues.Count: > 0, Backlog: 0 }
        );
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers);
        await using var browser = await BrowserSession.StartAsync(console);
        var page = browser.Page;

        await browser.OpenAsync($"/messages?topic=orders&id={sent.MessageId}");
        await page.GetByRole(AriaRole.Button, new() { Name = "Consume now" }).ClickAsync();
        await page.GetByRole(AriaRole.Button, new() { Name = "Confirm" }).ClickAsync();
        await Assertions.Expect(page.Locator("pre.body").Last).ToContainTextAsync("CR_SUCCESS");
        await browser.CheckLooksAsync([("details", $"/messages?topic=orders&id={sent.MessageId}", "#message")]);
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task The_later_of_two_concurrent_changes_of_a_topic_shows_the_earlier_one_first()
    {
        await using var data = await MessagesData.StartAsync();
        await using var console = await ConsoleProcess.StartAsync(data.Cluster.NameServers);
        await using var browser = await BrowserSession.StartAsync(console);
        var second = await browser.NewPageAsync();
        foreach (var page in (IPage[])[browser.Page, second])
        {
            await BrowserSession.OpenAsync(page, "/topics/orders");
            await page.GetByRole(AriaRole.Button, new() { Name = "Change", Exact = true }).ClickAsync();
            await page.GetByLabel("Read queues per broker").FillAsync(page == second ? "9" : "6");
        }

        await browser.Page.GetByRole(AriaRole.Button, new() { Name = "Save" }).ClickAsync();
        await Assertions.Expect(browser.Page.GetByText("Saved: orders")).ToBeVisibleAsync();
        await second.GetByRole(AriaRole.Button, new() { Name = "Save" }).ClickAsync();
        await Assertions.Expect(second.GetByText("Someone has changed")).ToBeVisibleAsync();
        await Assertions.Expect(second.GetByText("Old value")).ToContainTextAsync("read queues 6");
        var topic = (await data.Cluster.Admin.Topics.ListAsync(Ct)).Single(static topic => topic.Name == MessagesData.Topic);
        Assert.All(topic.Configs.Values, static config => Assert.Equal(6, config.ReadQueueNums));
        Assert.Empty(browser.Errors);
    }
}
