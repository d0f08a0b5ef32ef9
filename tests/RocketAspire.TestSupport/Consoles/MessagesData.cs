using System.Collections.Concurrent;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.TestSupport.Consoles;

/// <summary>A cluster for messages with traces, retries, dead letters, delays and open transactions.</summary>
public sealed class MessagesData : IAsyncDisposable
{
    public const string Topic = "orders";
    public const string Script = "<script>document.title='run'</script>";

    private readonly ConcurrentDictionary<string, int> _seen = new(StringComparer.Ordinal);

    private MessagesData(EmbeddedCluster cluster) => Cluster = cluster;

    public EmbeddedCluster Cluster { get; }

    public RocketMQProducer Producer { get; private set; } = null!;

    public static async Task<MessagesData> StartAsync()
    {
        // The last level delays long enough for the tests of waiting messages.
        var cluster = await EmbeddedCluster.StartWithAsync(
            "traceTopicEnable=true\nmessageDelayLevel=1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s "
                + "2h\ntransactionCheckInterval=800\ntransactionCheckMax=10\nrecallMessageEnable=true",
            "broker-a",
            "broker-b"
        );
        var data = new MessagesData(cluster);
        await cluster.TopicAsync(4, Topic);
        data.Producer = cluster.Own(
            await RocketMQProducer.StartAsync(
                cluster.Producer("shop") with
                {
                    EnableMessageTrace = true,
                    TransactionChecker = static (half, _) =>
                        new(half.Keys.Contains("undecided") ? TransactionState.Unknown : TransactionState.Commit),
                },
                Ct
            )
        );
        return data;
    }

    /// <summary>Starts a traced group whose handler fails a number of times per message.</summary>
    public async Task ConsumeAsync(string group, int failures = 0, string topic = Topic) =>
        Cluster.Own(
            await RocketMQConsumer.StartAsync(
                Cluster.Consumer(topic, group) with
                {
                    EnableMessageTrace = true,
                    MaxReconsumeTimes = 3,
                },
                (message, _) =>
                    new(
                        _seen.AddOrUpdate(group + message.MessageId, 1, static (_, n) => n + 1) <= failures
                            ? ConsumeResult.RetryLater
                            : ConsumeResult.Success
                    ),
                Ct
            )
        );

    public Task<SendResult> SendAsync(string key, string body = "{\"order\":1}") =>
        Producer.SendAsync(new RocketMQMessage(Topic, Encoding.UTF8.GetBytes(body)) { Keys = [key], Tag = "paid" }, Ct).AsTask();

    /// <summary>Sends messages that the group rejects as dead letters at first and consumes when they are resent.</summary>
    /// <returns>The keys of the consumed messages.</returns>
    public async Task<ConcurrentQueue<string>> BuryAsync(string group, int count)
    {
        var taken = new ConcurrentQueue<string>();
        var buried = new ConcurrentDictionary<string, bool>(StringComparer.Ordinal);
        Cluster.Own(await RocketMQConsumer.StartAsync(Cluster.Consumer(Topic, group), (message, _) =>
        {
            if (buried.TryAdd(message.Keys[0], true)) return new(ConsumeResult.DeadLetter);
            taken.Enqueue(message.Keys[0]);
            return new(ConsumeResult.Success);
        }, Ct));
        for (var i = 0; i < count; i++)
        {
            await Producer.SendAsync(
                new RocketMQMessage(
                    Topic,
                    i switch
                    {
                        0 => "=cmd|' /C calc'!A0"u8.ToArray(),
                        1 => new byte[] { 0, 255 },
                        _ => Encoding.UTF8.GetBytes($$"""{"order\":{{i}},"customer":"火箭"}"""),
                    }
                )
                {
                    Keys = [$"order-{i}"],
                    Tag = "paid",
                },
                Ct
            );
        }
        await Eventually.TrueAsync($"{count} dead letters", async () =>
            (await Cluster.Admin.Topics.GetStatusAsync(TopicNames.Dlq(group), Ct)).Sum(static queue => queue.Value.MaxOffset) == count
        );
        return taken;
    }

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();
}
