using System.Text;
using RocketAspire.Client.Messages;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class ProducerTests : OnEmbeddedCluster
{
    [Fact]
    public async Task A_priority_arrives_and_fits_no_other_kind_of_message()
    {
        var topic = await Cluster.TopicAsync(queues: 4);

        var sent = await Task.WhenAll(
            Enumerable.Range(0, 4).Select(i => Producer.SendAsync(Message(topic, $"{i}") with { Priority = i }, Ct).AsTask())
        );

        Assert.Equal([0, 1, 2, 3], sent.Select(static result => result.Queue.QueueId));
        var messages = await Cluster.ReadAsync(topic, 4);
        Assert.All(messages, static message => Assert.Equal(Received.Text(message), $"{message.Priority}"));
        Assert.Equal(messages[0].Priority, messages[0].ToMessage().Priority);
        Assert.DoesNotContain(MessageProperties.Priority, messages[0].UserProperties.Keys);
        var message = Message(topic, "x") with { Priority = 1 };
        await Assert.ThrowsAsync<ArgumentException>(() => Producer.SendAsync(message with { ShardingKey = "a" }, Ct).AsTask());
        await Assert.ThrowsAsync<ArgumentException>(() => Producer.SendAsync(message with { DelayLevel = 1 }, Ct).AsTask());
        await Assert.ThrowsAsync<ArgumentException>(() => Producer.SendBatchAsync([message, message], Ct).AsTask());
        Assert.Throws<ArgumentOutOfRangeException>(() => message with { Priority = -1 });
    }

    [Fact]
    public async Task A_batch_lies_in_one_queue_and_too_much_is_split()
    {
        var topic = await Cluster.TopicAsync();
        await using var producer = await RocketMQProducer.StartAsync(Cluster.Producer() with { MaxMessageBytes = 200_000 }, Ct);
        var messages = Enumerable.Range(0, 50).Select(i => new RocketMQMessage(topic, new byte[10_000]) { Tag = $"{i}" }).ToList();

        await Assert.ThrowsAsync<ArgumentException>(() => producer.SendBatchAsync(messages, Ct).AsTask());
        var batches = RocketMQBatch.Split(messages, 100_000).ToList();
        foreach (var batch in batches)
        {
            var result = await producer.SendBatchAsync(batch, Ct);
            Assert.Equal(batch.Count, result.MessageId.Split(',').Length);
            Assert.Equal(batch.Count, result.OffsetMessageId.Split(',').Length);
        }

        Assert.InRange(batches.Count, 5, 8);
        Assert.Equal(
            Enumerable.Range(0, 50).Select(static i => $"{i}").Order(),
            (await Cluster.ReadAsync(topic, 50)).Select(static message => message.Tag).Order()
        );
    }

    [Theory]
    [InlineData(CompressionType.Zlib)]
    [InlineData(CompressionType.Lz4)]
    [InlineData(CompressionType.Zstd)]
    public async Task Large_bodies_travel_packed_and_come_out_whole(CompressionType type)
    {
        var topic = await Cluster.TopicAsync();
        await using var producer = await RocketMQProducer.StartAsync(Cluster.Producer() with { Compression = type }, Ct);
        var random = new byte[100_000];
        new Random(1).NextBytes(random);

        await producer.SendAsync(new RocketMQMessage(topic, Encoding.UTF8.GetBytes(new string('x', 100_000))) { Tag = "soft" }, Ct);
        await producer.SendAsync(new RocketMQMessage(topic, random) { Tag = "hard" }, Ct);

        var messages = (await Cluster.ReadAsync(topic, 2)).ToDictionary(static message => message.Tag!);
        Assert.True(messages["soft"].Record.Body.Length < 2_000);
        Assert.Equal(new string('x', 100_000), Received.Text(messages["soft"]));
        Assert.Equal(random, messages["hard"].Body.ToArray());
    }

    [Fact]
    public async Task What_no_broker_takes_is_refused_before_it_is_sent()
    {
        await using var producer = await RocketMQProducer.StartAsync(
            Cluster.Producer() with
            {
                MaxMessageBytes = 1000,
                TransactionChecker = null,
            },
            Ct
        );
        RocketMQMessage[] wrong =
        [
            new("T", default(ReadOnlyMemory<byte>)),
            new("T", new byte[1001]),
            new("white space", new byte[1]),
            new("SCHEDULE_TOPIC_XXXX", new byte[1]),
            new("T", new byte[1]) { Keys = ["a b"] },
            new("T", new byte[1]) { Keys = [null!] },
            new("T", new byte[1]) { Properties = new Dictionary<string, string> { ["nothing"] = null! } },
            new("T", new byte[1]) { Tag = "\u0001" },
            new("T", new byte[1]) { DelayLevel = 1, DeliverAfter = TimeSpan.FromSeconds(1) },
            new("T", new byte[1]) { Properties = new Dictionary<string, string> { ["UNIQ_KEY"] = "x" } },
            new("T", new byte[1]) { Properties = new Dictionary<string, string> { ["large"] = new string('x', 40_000) } },
        ];

        foreach (var message in wrong) await Assert.ThrowsAnyAsync<ArgumentException>(() => producer.SendAsync(message, Ct).AsTask());
        await Assert.ThrowsAsync<InvalidOperationException>(() =>
            producer.SendInTransactionAsync(new("T", new byte[1]), static (_, _) => new(TransactionState.Commit), Ct).AsTask()
        );
        Assert.Throws<FormatException>(() => Cluster.Producer() with { NameServers = "http://here" });
        Assert.Throws<ArgumentException>(() => Cluster.Producer() with { Group = "no group" });
    }

    [Fact]
    public async Task A_send_waits_out_the_restart_of_the_only_broker()
    {
        var topic = await Cluster.TopicAsync();
        await using var producer = await RocketMQProducer.StartAsync(
            Cluster.Producer() with
            {
                SendTimeout = TimeSpan.FromSeconds(60),
            },
            Ct
        );
        await producer.SendAsync(Message(topic, "before"), Ct);
        await Cluster.StopBrokerAsync("broker-a");
        var sending = Enumerable
            .Range(0, 5)
            .Select(i => producer.SendAsync(Message(topic, $"meanwhile-{i}"), Ct).AsTask())
            .ToList();

        // Longer than three attempts take.
        await Task.WhenAny([.. sending, TestClock.DelayAsync(TimeSpan.FromSeconds(2))]);
        Assert.All(sending, static send => Assert.False(send.IsCompleted));
        await Cluster.StartBrokerAsync("broker-a");

        Assert.All(await Task.WhenAll(sending), static result => Assert.True(result.IsAcknowledged));
    }

    [Fact]
    public async Task Without_any_broker_the_exception_names_who_was_tried_and_what_to_do()
    {
        var topic = await Cluster.TopicAsync();
        await using var producer = await RocketMQProducer.StartAsync(Cluster.Producer() with { SendTimeout = TimeSpan.FromSeconds(3) }, Ct);
        await producer.SendAsync(Message(topic, "m"), Ct);
        await Cluster.StopBrokerAsync("broker-a");

        var e = await Assert.ThrowsAsync<RocketMQSendException>(() =>
            producer.SendAsync(Message(topic, "m"), Ct).AsTask()
        );

        Assert.Equal("broker-a", e.Attempts[0].BrokerName);
        Assert.Contains(topic, e.Message);
        Assert.Contains("brokerIP1:listenPort", e.Advice);
    }

    [Fact]
    public void Ids_have_the_form_of_apaches_and_tell_their_time()
    {
        var clock = new ManualTimeProvider(new DateTimeOffset(2026, 3, 15, 12, 0, 0, TimeSpan.Zero));
        var ids = new UniqueKeyGenerator(clock);
        var made = Enumerable.Range(0, 1000).Select(_ => ids.Next()).ToList();

        Assert.Equal(1000, made.Distinct().Count());
        Assert.All(made, static id => Assert.Matches("^[0-9A-F]{32}$", id));
        var sinceMonthBegan = Convert.ToInt32(made[0].Substring(20, 8), 16);
        Assert.Equal(TimeSpan.FromDays(14.5), TimeSpan.FromMilliseconds(sinceMonthBegan));
        Assert.Equal(Environment.ProcessId & 0xFFFF, Convert.ToInt32(made[0].Substring(8, 4), 16));
        clock.Advance(TimeSpan.FromDays(30));
        Assert.Equal(TimeSpan.FromDays(13.5), TimeSpan.FromMilliseconds(Convert.ToInt32(ids.Next().Substring(20, 8), 16)));
    }
}
