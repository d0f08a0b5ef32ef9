using RocketAspire.Client;
using RocketAspire.TestSupport;
using static RocketAspire.Broker.Tests.Lite.LiteConsumer;

namespace RocketAspire.Broker.Tests.Lite;

public sealed class LiteExpiryTests : TemporaryFolderCase
{
    private readonly ManualTimeProvider _time = new();

    [Fact]
    public async Task A_lite_topic_that_gets_messages_keeps_the_unread_ones_while_its_consumer_is_away()
    {
        await using var broker = await LiteClock.StartAsync(_time);
        var client = new LiteConsumer(broker);
        await SendAsync(broker, "anna", "0");
        await client.SubscribeAsync("anna");
        for (var i = 1; i <= 5; i++)
        {
            await broker.AdvanceAsync(ms: 20_000);
            await SendAsync(broker, "anna", $"{i}");
        }

        Assert.Equal(["0", "1", "2", "3", "4", "5"], await client.TextsAsync());
    }

    [Fact]
    public async Task Progress_in_an_expired_lite_topic_goes_although_no_client_asks_after_a_restart()
    {
        await using (var broker = await LiteClock.StartAsync(_time, Folder)) await ReadOneAsync(broker, "anna");

        await using var again = await LiteClock.StartAsync(_time, Folder);
        Assert.NotEqual(-1, again.ProgressIn("anna"));
        await again.AdvanceAsync(ms: 95_000);
        Assert.Equal(-1, again.ProgressIn("anna"));
    }

    [Fact]
    public async Task Progress_in_a_topic_goes_when_it_is_deleted_before_any_client_asks_for_it()
    {
        await using (var broker = await LiteClock.StartAsync(_time, Folder)) await ReadOneAsync(broker, "anna");

        await using var again = await LiteClock.StartAsync(_time, Folder);
        var deleted = await again.DeleteTopicAsync(Topic);
        Assert.Equal(ResponseCode.Success, deleted.Code);
        await again.AdvanceAsync(ms: 30_000);
        Assert.Equal(-1, again.ProgressIn("anna"));
    }

    [Fact]
    public async Task An_expired_lite_topic_stays_away_after_a_restart()
    {
        await using (var broker = await LiteClock.StartAsync(_time, Folder))
        {
            await ReadOneAsync(broker, "anna");
            await broker.AdvanceAsync(ms: 95_000);
            Assert.Equal(-1, broker.ProgressIn("anna"));
            await SendAsync(broker, "ben", "living");
        }

        await using var again = await LiteClock.StartAsync(_time, Folder);
        var client = new LiteConsumer(again);
        await client.SubscribeAsync("anna", "ben");
        Assert.Equal(["living"], await client.TextsAsync());
    }

    private static async Task ReadOneAsync(TestBroker broker, string liteTopic)
    {
        var client = new LiteConsumer(broker);
        await SendAsync(broker, liteTopic, "read");
        await client.SubscribeAsync(liteTopic);
        await client.AckedAsync(Assert.Single(await client.PoppedAsync()));
    }
}
