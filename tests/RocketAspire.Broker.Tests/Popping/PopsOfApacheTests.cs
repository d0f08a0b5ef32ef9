using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;
using static RocketAspire.Broker.Tests.Popping.PopClient;

namespace RocketAspire.Broker.Tests.Popping;

/// <summary>Apache's broker moves a group's offset at the pop, and stores check points and acknowledgements as timed messages.</summary>
public sealed class PopsOfApacheTests
{
    private const long InvisibleMs = 60_000;

    private static readonly string Retries = PopTopics.Retry("orders", Group, v2: false);

    [Theory]
    [InlineData(-30_000)]
    [InlineData(1_000)]
    public async Task Unfinished_messages_return_without_a_restart_and_the_group_stays_where_it_is(long dueInMs)
    {
        using var folder = new TemporaryFolder();
        await using (var broker = await TestBroker.StartAsync(folder: folder))
        {
            await broker.CreateTopicAsync("orders", queues: 1);
            for (var i = 0; i < 5; i++) await broker.SentAsync("orders", $"m{i}");
            await broker.CommittedAsync(Group, "orders", 0, 3);
            // The ledger is loaded, and has a record of its own, before Apache's records are due.
            await broker.AckedAsync(Assert.Single(await broker.PoppedAsync(PopHeader("orders", max: 1))));

            StorePopOfApache(broker, broker.NowMs + dueInMs);

            for (var second = 0; second < 4; second++) await broker.AdvanceAsync(ms: 1000);
            Assert.Equal(2, broker.Store.QueueBounds(Retries, 0).Max);
            var popped = await broker.PoppedAsync(PopHeader("orders"), 3);
            Assert.Equal(["m0", "m2", "m4"], popped.Select(static one => one.Text).Order());
            foreach (var message in popped) await broker.AckedAsync(message);
            await Eventually.TrueAsync("the offset", () => broker.OffsetOf("orders") == 5);
        }

        await using var again = await TestBroker.StartAsync(folder: folder);
        Assert.Equal(ResponseCode.PollingTimeout, (await again.PopAsync(PopHeader("orders"))).Code);
        Assert.Equal(2, again.Store.QueueBounds(Retries, 0).Max);
    }

    /// <summary>The first three messages were popped, and the second one acknowledged.</summary>
    private static void StorePopOfApache(TestBroker broker, long reviveTime)
    {
        var checkPoint = new PopCheckPointBody
        {
            Topic = "orders",
            Group = Group,
            Offsets = [0, 1, 2],
            Count = 3,
            PopTime = reviveTime - InvisibleMs,
            InvisibleTime = InvisibleMs,
        };
        var ack = new PopAckBody { Topic = "orders", Group = Group, PopTime = checkPoint.PopTime, AckOffsets = [1] };
        Assert.True(broker.Node.Store.Append(Timed(PopCheckPointBody.Tag, checkPoint.Encode(), reviveTime - 1000)).IsOk);
        Assert.True(broker.Node.Store.Append(Timed(PopAckBody.Tag, ack.Encode(), reviveTime)).IsOk);

        MessageRecord Timed(string tag, byte[] body, long deliverMs) =>
            TestBroker.Message(TopicNames.Timer, body, MessageProperties.Encode([
                new("TAGS", tag),
                new("TIMER_OUT_MS", $"{TimerProperties.OutMs(deliverMs)}"),
                new("REAL_TOPIC", PopTopics.ReviveLog(broker.Node.Address.ClusterName)),
                new("REAL_QID", "5"),
            ]));
    }
}
