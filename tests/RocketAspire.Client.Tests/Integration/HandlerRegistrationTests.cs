using System.Collections.Concurrent;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Integration;

public sealed class HandlerRegistrationTests : OnEmbeddedCluster
{
    [Fact]
    public async Task One_line_subscribes_to_tags_of_a_topic_and_to_nothing_else()
    {
        var (topic, other) = (await Cluster.TopicAsync(1), await Cluster.TopicAsync(1));
        await using var app = new TestApplication(Cluster.NameServers);
        app.Builder.Configuration["Aspire:RocketMQ:Client:Subscriptions:0:Topic"] = other;
        app.Builder.AddRocketMQConsumer<Handler, int>(
            "rocketmq", group: "parcels", topic: topic, tags: "paid || gift", configureOptions: Quick);
        await SendAsync(Cluster, other, "9");
        await SendAsync(Cluster, topic, "1:open", "2:paid", "x:paid", "3:gift");
        await app.StartAsync();

        var dead = Assert.Single(await Cluster.ReadAsync(TopicNames.Dlq("parcels"), 1));
        await ConsumedAsync(Cluster, topic, 4);
        Assert.Equal(["2", "3"], app.Seen.Select(Received.Text).Order());
        Assert.StartsWith("the body can't be read as Int32: ", dead.DeadLetterReason);
    }

    [Fact]
    public void Calls_without_a_topic_keep_their_meaning_and_a_blank_topic_is_refused()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddRocketMQConsumer<Handler, int>("rocketmq", null, null);
        builder.Services.AddRocketMQConsumer<Handler, int>(builder.Configuration, "rocketmq", default, default);

        Assert.Throws<ArgumentException>("topic", () => builder.AddRocketMQConsumer<Handler, int>("rocketmq", "parcels", " "));
    }

    [Theory]
    [InlineData(null, 32)]
    [InlineData(5, 5)]
    public async Task A_batch_has_up_to_32_messages_unless_the_options_say_otherwise(int? size, int largest)
    {
        var topic = await Cluster.TopicAsync(1);
        await using var app = new TestApplication(Cluster.NameServers);
        var sizes = new ConcurrentQueue<int>();
        app.Builder.Services.AddSingleton(sizes).AddRocketMQBatchConsumer<Sizes>(
            app.Builder.Configuration, "rocketmq", "parcels", topic,
            configureOptions: (services, options) => Quick(services, options) with { ConsumeBatchSize = size ?? options.ConsumeBatchSize });
        await SendAsync(Cluster, topic, [.. Enumerable.Repeat("1", 70)]);
        await app.StartAsync();

        await ConsumedAsync(Cluster, topic, 70);
        Assert.Equal((70, largest), (sizes.Sum(), sizes.Max()));
    }

    /// <summary>The handler fails for a batch with a 0 at its first delivery.</summary>
    [Theory]
    [InlineData(false, "0 x 2", "0 2")]
    [InlineData(true, "0 x 2", "0 2")]
    [InlineData(false, "x", "")]
    public async Task Only_the_unreadable_message_of_a_batch_becomes_a_dead_letter(bool orderly, string sent, string handled)
    {
        var topic = await Cluster.TopicAsync(1);
        await using var app = new TestApplication(Cluster.NameServers);
        app.Builder.AddRocketMQBatchConsumer<Handler, int>(
            "rocketmq", "parcels", topic, "*", settings => settings.Orderly = orderly, Quick);
        await SendAsync(Cluster, topic, sent.Split(' '));
        await app.StartAsync();

        await ConsumedAsync(Cluster, topic, sent.Split(' ').Length);
        await Eventually.TrueAsync("the readable messages", () => string.Join(' ', app.Seen.Select(Received.Text).Order()) == handled);
        var dead = Assert.Single(await Cluster.ReadAsync(TopicNames.Dlq("parcels"), 1));
        Assert.Equal(("x", topic, 1), (Received.Text(dead), dead.OriginalTopic, dead.ReconsumeTimes));
        Assert.StartsWith("the body can't be read as Int32: ", dead.DeadLetterReason);
    }

    private static RocketMQConsumerOptions Quick(IServiceProvider services, RocketMQConsumerOptions options) =>
        options with { PersistInterval = TimeSpan.FromMilliseconds(100) };

    private static Task ConsumedAsync(EmbeddedCluster cluster, string topic, int count) =>
        Eventually.TrueAsync("the progress", async () => await cluster.ProgressAsync("parcels", new(topic, "broker-a", 0)) == count);

    /// <summary>Sends each <c>body:tag</c> or <c>body</c>.</summary>
    private static async Task SendAsync(EmbeddedCluster cluster, string topic, params string[] texts)
    {
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        var messages = texts.Select(static text => text.Split(':'))
            .Select(parts => new RocketMQMessage(topic, Encoding.UTF8.GetBytes(parts[0])) { Tag = parts.ElementAtOrDefault(1) });
        await producer.SendBatchAsync([.. messages], Ct);
        await cluster.ReadAsync(topic, texts.Length);
    }

    private sealed class Handler(ConcurrentQueue<RocketMQReceivedMessage> seen) : IRocketMQMessageHandler<int>, IRocketMQBatchHandler<int>
    {
        public ValueTask<ConsumeResult> HandleAsync(int payload, RocketMQReceivedMessage message, CancellationToken cancellationToken) =>
            HandleAsync([payload], [message], cancellationToken);

        public ValueTask<ConsumeResult> HandleAsync(
            IReadOnlyList<int> payloads, IReadOnlyList<RocketMQReceivedMessage> messages, CancellationToken cancellationToken)
        {
            Assert.Equal(payloads, messages.Select(static message => message.Read<int>()));
            if (payloads.Contains(0) && messages[0].ReconsumeTimes == 0) return new(ConsumeResult.RetryAtLevel(1));
            foreach (var message in messages) seen.Enqueue(message);
            return new(ConsumeResult.Success);
        }
    }

    private sealed class Sizes(ConcurrentQueue<int> sizes) : IRocketMQBatchHandler
    {
        public ValueTask<ConsumeResult> HandleAsync(IReadOnlyList<RocketMQReceivedMessage> messages, CancellationToken cancellationToken)
        {
            sizes.Enqueue(messages.Count);
            return new(ConsumeResult.Success);
        }
    }
}
