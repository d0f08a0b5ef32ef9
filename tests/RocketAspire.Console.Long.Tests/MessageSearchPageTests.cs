using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using RocketAspire.Client;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>The forms that search for messages, and the page of one message.</summary>
public sealed class MessageSearchPageTests : IAsyncLifetime
{
    private MessagesData _data = null!;
    private ConsoleProcess _console = null!;
    private BrowserSession? _browser;

    private IPage Page => _browser!.Page;

    public async ValueTask InitializeAsync()
    {
        _data = await MessagesData.StartAsync();
        _console = await ConsoleProcess.StartAsync(_data.Cluster.NameServers);
    }

    public async ValueTask DisposeAsync()
    {
        if (_browser is not null) await _browser.DisposeAsync();
        await _console.DisposeAsync();
        await _data.DisposeAsync();
    }

    [Fact]
    public async Task Each_press_of_Find_searches_for_what_the_form_has_now()
    {
        await OpenAsync("/search?q=order-7");
        await Assertions.Expect(Page.Locator("#found-messages [data-work=Done]")).ToContainTextAsync("0 found");
        var first = await _data.SendAsync("order-7");
        await Page.GetByRole(AriaRole.Button, new() { Name = "Find" }).ClickAsync();
        await Page.GetByRole(AriaRole.Link, new() { Name = first.MessageId }).ClickAsync();
        await Page.Locator("#message").WaitForAsync();

        await _data.SendAsync("order-8");
        await Page.Locator("#find-key").FillAsync("order-8");
        await Page.Locator("#find").ClickAsync();
        await Assertions.Expect(Page.Locator("table.messages tbody tr")).ToContainTextAsync("order-8");

        await _data.SendAsync("order-8");
        await Page.Locator("#find").ClickAsync();
        await Assertions.Expect(Page.Locator("table.messages tbody tr")).ToHaveCountAsync(2);
    }

    [Fact]
    public async Task A_key_that_looks_like_an_id_is_found_and_a_wrong_form_says_what_is_wrong()
    {
        const string Key = "10000000000000000000000000000007";
        var sent = await _data.SendAsync(Key);
        (string Query, string Expected)[] cases =
        [
            ($"key={Key}", sent.MessageId),
            ($"id={Key}", sent.MessageId),
            ("topic=odrers&key=a", "there is no topic odrers"),
            ("topic=odrers&id=a", "there is no topic odrers"),
            ("topic=odrers", "there is no topic odrers"),
            ("topic=orders&from=1700000001000&to=1700000000000", "The time range begins after its end."),
        ];

        foreach (var (query, expected) in cases)
        {
            await OpenAsync("/messages?" + query);
            await Assertions.Expect(Page.Locator("main").First).ToContainTextAsync(expected);
        }
    }

    [Theory]
    [InlineData("/messages?topic=orders&")]
    [InlineData("/messages/dead?group=billing&")]
    public async Task A_time_field_takes_a_leading_zero(string path)
    {
        // 2023-11-14 in each time zone, or the day after.
        await OpenAsync(path + "from=1700000000000");
        var field = Page.GetByLabel("From", new() { Exact = true });

        await field.FocusAsync();
        await Page.Keyboard.PressAsync("0");
        // The console answers in order, so it has handled the zero when it has switched the language.
        await Page.Locator("#language").DispatchEventAsync("click");
        await Assertions.Expect(Page.Locator(".subnav")).ToContainTextAsync("死信");
        await Page.Keyboard.PressAsync("3");

        Assert.StartsWith("2023-03-1", await Page.Locator("input[type=datetime-local]").First.InputValueAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_page_of_a_waiting_message_tells_its_topic_and_its_time()
    {
        var message = new RocketMQMessage(MessagesData.Topic, "later"u8.ToArray()) { Keys = ["order-7"], DelayLevel = 18 };
        var sent = await _data.Producer.SendAsync(message, Ct);

        await OpenAsync("/search?q=order-7");
        await Assertions.Expect(Page.Locator(".place")).ToHaveTextAsync("Delayed message");
        await Page.GetByRole(AriaRole.Link, new() { Name = sent.MessageId }).ClickAsync();

        await Assertions.Expect(Page.Locator("#message a[href='topics/orders']")).ToBeVisibleAsync();
        await Assertions.Expect(Page.Locator("#place")).ToContainTextAsync(new Regex(@"in\s+1\sh\s\d+\smin"));
        await _browser!.CheckLooksAsync([("message-waiting", "/messages?topic=orders&id=" + sent.MessageId, "#place")]);
        Assert.Empty(_browser.Errors);
    }

    [Fact]
    public async Task A_body_says_when_it_is_cut_and_Base64_can_be_read_as_it_was_sent()
    {
        using var packed = new MemoryStream();
        await using (var gzip = new GZipStream(packed, CompressionLevel.Optimal))
            await gzip.WriteAsync(Encoding.ASCII.GetBytes(new string('-', 279 * 1024)), Ct);
        var large = await _data.Producer.SendAsync(new RocketMQMessage(MessagesData.Topic, packed.ToArray()), Ct);
        var token = Convert.ToBase64String("a token of order 7"u8);
        var encoded = await _data.SendAsync("token", token);

        await OpenAsync("/messages?id=" + large.OffsetMessageId);
        await Assertions.Expect(Page.Locator("#body-cut")).ToBeVisibleAsync();

        await OpenAsync("/messages?id=" + encoded.OffsetMessageId);
        await Assertions.Expect(Page.Locator("pre.body")).ToHaveTextAsync("a token of order 7");
        await Page.Locator(".mud-toggle-item", new() { HasText = "Base64" }).ClickAsync();
        await Assertions.Expect(Page.Locator("pre.body")).ToHaveTextAsync(token);
    }

    private async Task OpenAsync(string path)
    {
        _browser ??= await BrowserSession.StartAsync(_console);
        await _browser.OpenAsync(path);
    }
}
