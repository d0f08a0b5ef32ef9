using System.Text;
using RocketAspire.Client;

namespace RocketAspire.TestSupport.Consoles;

public sealed class SampleData : IAsyncDisposable
{
    public const string Topic = "orders";
    public const string Group = "billing";
    public const string Key = "order-7";

    private readonly RocketMQProducer _producer;

    private SampleData(EmbeddedCluster cluster, RocketMQProducer producer)
    {
        Cluster = cluster;
        _producer = producer;
    }

    public EmbeddedCluster Cluster { get; }

    /// <summary>The producer's id of the message with <see cref="Key"/>.</summary>
    public string MessageId { get; private set; } = "";

    public string OffsetMessageId { get; private set; } = "";

    public static async Task<SampleData> StartAsync()
    {
        var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        foreach (var name in (string[])[Topic, "payments", "shipments"]) await cluster.TopicAsync(4, name);
        await cluster.TopicAsync(4, "ledger", "FIFO");
        await cluster.Admin.Groups.CreateOrUpdateAsync(new SubscriptionGroupConfig { GroupName = "audit" }, cancellationToken: Ct);
        cluster.Own(await RocketMQConsumer.StartAsync(cluster.Consumer(Topic, Group), static (_, _) => new(ConsumeResult.Success), Ct));
        var data = new SampleData(cluster, cluster.Own(await RocketMQProducer.StartAsync(cluster.Producer("shop"), Ct)));
        await data.SendAsync(40);
        return data;
    }

    public async Task SendAsync(int count)
    {
        for (var i = 0; i < count; i++)
        {
            var body = $$"""{"order":{{i}},"customer":"<script>alert({{i}})</script>","items":["rocket","booster"],"note":"火箭"}""";
            var sent = await _producer.SendAsync(
                new RocketMQMessage(Topic, Encoding.UTF8.GetBytes(body))
                {
                    Keys = [$"order-{i}"],
                    Tag = i % 2 == 0 ? "even" : "odd",
                    Properties = new Dictionary<string, string> { ["region"] = "<b>eu</b>" },
                },
                Ct
            );
            if (i == 7 && MessageId.Length == 0) (MessageId, OffsetMessageId) = (sent.MessageId, sent.OffsetMessageId);
        }
    }

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();
}
