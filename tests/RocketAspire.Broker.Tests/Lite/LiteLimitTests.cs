using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;
using static RocketAspire.Broker.Tests.Lite.LiteConsumer;

namespace RocketAspire.Broker.Tests.Lite;

public sealed class LiteLimitTests : TemporaryFolderCase
{
    private readonly ManualTimeProvider _time = new();

    [Fact]
    public async Task The_limit_of_lite_topics_holds_without_a_consumer_and_after_a_restart()
    {
        await using (var broker = await LiteClock.StartAsync(_time, Folder, maxLiteTopics: 3))
        {
            var codes = await Task.WhenAll(Enumerable.Range(0, 20).Select(i => CodeAsync(broker, $"room{i}")));
            Assert.Equal(3, codes.Count(static code => code == ResponseCode.Success));
            Assert.Equal(17, codes.Count(static code => code == ResponseCode.LmqQuotaExceeded));
        }

        await using var again = await LiteClock.StartAsync(_time, Folder, maxLiteTopics: 3);
        Assert.Equal(ResponseCode.LmqQuotaExceeded, await CodeAsync(again, "another"));
    }

    [Fact]
    public async Task A_large_topic_gets_its_limit_back_soon_after_a_restart()
    {
        await using (var broker = await LiteClock.StartAsync(_time, Folder, maxLiteTopics: 1))
            Assert.Equal(ResponseCode.Success, await BatchCodeAsync(broker, [.. Enumerable.Repeat("anna", 300)]));

        await using var again = await LiteClock.StartAsync(_time, Folder, maxLiteTopics: 1);

        Assert.Equal(ResponseCode.Success, await CodeAsync(again, "anna"));
        var room = 0;
        await Eventually.TrueAsync("a refusal", async () => await CodeAsync(again, $"room{room++}") == ResponseCode.LmqQuotaExceeded);
    }

    [Fact]
    public async Task A_batch_beyond_the_limit_is_refused_whole_and_takes_no_room()
    {
        await using var broker = await LiteClock.StartAsync(_time, maxLiteTopics: 2);
        Assert.Equal(ResponseCode.LmqQuotaExceeded, await BatchCodeAsync(broker, "a", "b", "c"));
        Assert.Equal(ResponseCode.Success, await BatchCodeAsync(broker, "d", "e", "d"));
        Assert.Equal(ResponseCode.Success, await BatchCodeAsync(broker, "e", "d"));
        Assert.Equal(ResponseCode.LmqQuotaExceeded, await BatchCodeAsync(broker, "d", "f"));
    }

    [Fact]
    public async Task An_expired_lite_topic_makes_room_for_another()
    {
        await using var broker = await LiteClock.StartAsync(_time, maxLiteTopics: 1);
        await SendAsync(broker, "anna", "1");
        await broker.AdvanceAsync(ms: 50_000);
        Assert.Equal(ResponseCode.LmqQuotaExceeded, await CodeAsync(broker, "ben"));
        await broker.AdvanceAsync(ms: 45_000);
        Assert.Equal(ResponseCode.Success, await CodeAsync(broker, "ben"));
    }

    [Fact]
    public async Task A_lite_topic_whose_first_message_was_not_stored_gives_its_room_back()
    {
        await using var broker = await LiteClock.StartAsync(_time, maxLiteTopics: 1);
        var tooLarge = await broker.SendAsync(Topic, new string('x', 5_000_000), properties: Naming("anna"));
        Assert.Equal(ResponseCode.MessageIllegal, tooLarge.Code);
        await broker.AdvanceAsync(ms: 65_000);
        Assert.Equal(ResponseCode.Success, await CodeAsync(broker, "ben"));
    }

    private static string Naming(string liteTopic) => TestBroker.Properties((MessageProperties.LiteTopic, liteTopic));

    private static async Task<int> CodeAsync(TestBroker broker, string liteTopic) =>
        (await broker.SendAsync(Topic, "x", properties: Naming(liteTopic))).Code;

    private static async Task<int> BatchCodeAsync(TestBroker broker, params string[] liteTopics)
    {
        var body = BatchMessageCodec.Encode(
            [.. liteTopics.Select(static name => new BatchMessage(0, new byte[1], Encoding.UTF8.GetBytes(Naming(name))))]);
        return (await broker.SendAsync(TestBroker.Header(Topic) with { Batch = true }, body)).Code;
    }
}
