using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.Scenarios.Tests.Harness;
using RocketAspire.TestSupport;
using static RocketAspire.Scenarios.Tests.Combinations.Combination;

namespace RocketAspire.Scenarios.Tests.Combinations;

/// <summary>A service with the generated account. It sends one message, fails it twice, and so makes it a dead letter.</summary>
internal sealed class CombinedService(Combination combination, CombinedCluster cluster)
{
    private const string Body = "lamp";

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    public async Task RunAsync()
    {
        await cluster.StartAsync();
        await SendAsync();
        if (combination.IsKept) await cluster.StartAsync();
        // The remoting port of a proxy has no pop.
        await (!combination.Pops ? ConsumeAsync() : combination.UsesProxy ? ReceiveByGrpcAsync() : ReceiveAsync());
        await StoredAsync(TopicNames.Dlq(Group));
    }

    private T Connect<T>(T options) where T : RocketMQEndpointOptions => options with
    {
        NameServers = cluster.Proxy?.Remoting ?? cluster.Topology.NameServerList,
        Credentials = combination.Account,
        RequestTimeout = Cluster.RequestTimeout,
        ConnectTimeout = Cluster.RequestTimeout,
        RouteInterval = Second,
    };

    public async Task SendAsync()
    {
        var options = new RocketMQProducerOptions
        {
            Group = "shop",
            SendTimeout = cluster.Limit,
            TransactionChecker = static (_, _) => new(TransactionState.Commit),
        };
        await using var producer = await RocketMQProducer.StartAsync(Connect(options), Ct);
        var message = Clients.Message(Topic, Body);
        message = combination.Kind switch
        {
            TopicKind.Fifo => message with { ShardingKey = "ada" },
            TopicKind.Delay when combination.Release is { HasProxy: false } => message with { DelayLevel = 1 },
            TopicKind.Delay => message with { DeliverAfter = Second },
            TopicKind.Priority => message with { Priority = 1 },
            TopicKind.Lite => message with { LiteTopic = LiteTopic },
            _ => message,
        };
        var sent = combination.Kind == TopicKind.Transaction
            ? (await producer.SendInTransactionAsync(message, static (_, _) => new(TransactionState.Commit), Ct)).Send
            : await producer.SendAsync(message, Ct);
        Assert.True(sent.IsAcknowledged, $"the send ended with {sent.Status}");
        // Behind a proxy only the producer's checker commits a transaction.
        await StoredAsync(Topic);
    }

    private async Task ConsumeAsync()
    {
        var options = new RocketMQConsumerOptions
        {
            Group = Group,
            Subscriptions = [Topic],
            Orderly = combination.IsOrdered,
            MaxReconsumeTimes = MaxRetries,
            ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
            SuspendTime = TimeSpan.FromMilliseconds(10),
            RebalanceInterval = Second,
        };
        var deliveries = 0;
        await using var consumer = await RocketMQConsumer.StartAsync(Connect(options), (message, _) =>
        {
            if (message.Text() == Body) Interlocked.Increment(ref deliveries);
            return new(ConsumeResult.RetryLater);
        }, Ct);
        await Eventually.TrueAsync("the message and its retry", () => Volatile.Read(ref deliveries) > MaxRetries, cluster.Limit);
        await StoredAsync(TopicNames.Dlq(Group));
    }

    /// <summary>Without order the retry comes from the pop retry topic, for which Apache's brokers demand a further right.</summary>
    private async Task ReceiveAsync()
    {
        var options = new RocketMQReceiverOptions { Group = Group, ConsumeFromWhere = ConsumeFromWhere.FirstOffset };
        options = combination.ReadsLiteTopic
            ? options with { LiteParent = Topic, LiteTopics = [LiteTopic] }
            : options with { Subscriptions = [Topic], Orderly = combination.IsOrdered };
        await using var receiver = await RocketMQReceiver.StartAsync(Connect(options), Ct);
        await receiver.RetryAfterAsync(await NextAsync(), Second, Ct);
        await receiver.DeadLetterAsync(await NextAsync(), "it failed twice", Ct);

        async Task<RocketMQReceivedMessage> NextAsync()
        {
            var message = Assert.Single(await receiver.ReceiveAsync(1, cluster.Limit, Ct));
            Assert.Equal(Body, message.Text());
            return message;
        }
    }

    private async Task ReceiveByGrpcAsync()
    {
        using var consumer = new GrpcReceiver(cluster.Proxy!.Value.Grpc, combination, cluster.Limit);
        await consumer.StartAsync();
        await consumer.RetryAsync(await consumer.NextAsync(Body));
        await consumer.DeadLetterAsync(await consumer.NextAsync(Body));
    }

    private Task StoredAsync(string topic) => Eventually.TrueAsync($"a message in {topic}", async () =>
        await cluster.Admin.GetRouteAsync(topic, Ct) is not null
        && (await cluster.Admin.Topics.GetStatusAsync(topic, Ct)).Any(static queue => queue.Value.MaxOffset > 0), cluster.Limit);
}
