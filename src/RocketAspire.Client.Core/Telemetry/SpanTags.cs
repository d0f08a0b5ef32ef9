using System.Collections;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Telemetry;

/// <summary>The attributes that a span has from its start, so that samplers can use them. Missing values are left out.</summary>
/// <remarks>Names follow https://github.com/open-telemetry/semantic-conventions/blob/v1.36.0/docs/messaging/rocketmq.md</remarks>
internal sealed class SpanTags : IEnumerable<KeyValuePair<string, object?>>
{
    public const string System = "messaging.system";
    public const string Destination = "messaging.destination.name";
    public const string Partition = "messaging.destination.partition.id";
    public const string Operation = "messaging.operation.name";
    public const string OperationType = "messaging.operation.type";
    public const string ConsumerGroup = "messaging.consumer.group.name";

    private readonly List<KeyValuePair<string, object?>> _tags = new(20);

    /// <param name="ns">The namespace; empty: none. The conventions require this attribute.</param>
    /// <param name="name">The operation's name; null: its type.</param>
    public SpanTags(string operation, string topic, string ns, string clientId, int messages, string? name = null)
    {
        Add(System, "rocketmq");
        Add(Destination, topic);
        Add(Operation, name ?? operation);
        Add(OperationType, operation);
        // The conventions' former name of the type, with which Aspire's dashboard labels a span.
        Add("messaging.operation", operation);
        Add("messaging.rocketmq.namespace", ns);
        Add("messaging.client.id", clientId);
        if (messages > 1) Add("messaging.batch.message_count", messages);
    }

    public void Add(string name, object? value)
    {
        if (value is not null) _tags.Add(new(name, value));
    }

    public static IEnumerable<KeyValuePair<string, object?>> OfServer(string? address)
    {
        if (address is null) yield break;
        var colon = address.LastIndexOf(':');
        yield return new("server.address", colon < 0 ? address : address[..colon]);
        if (colon >= 0 && int.TryParse(address.AsSpan(colon + 1), out var port)) yield return new("server.port", port);
    }

    public void AddConsumed(IReadOnlyList<RocketMQReceivedMessage> messages, string group, MessageModel model, string? address)
    {
        Add(ConsumerGroup, group);
        Add("messaging.rocketmq.consumption_model", model == MessageModel.Clustering ? "clustering" : "broadcasting");
        Add(Partition, $"{messages[0].Queue.BrokerName}:{messages[0].Queue.QueueId}");
        _tags.AddRange(OfServer(address));
        if (messages is [var only]) AddMessage(only);
    }

    public void AddMessage(RocketMQMessage message, string id, int bodyBytes, SendKind kind)
    {
        AddMessage(id, bodyBytes, message.Tag, message.Keys, message.ShardingKey);
        Add("messaging.rocketmq.message.delay_time_level", message.DelayLevel);
        Add("messaging.rocketmq.message.delivery_timestamp", message.DeliverAt?.ToUnixTimeMilliseconds());
        var isDelayed = message.DelayLevel is not null || message.DeliverAt is not null || message.DeliverAfter is not null;
        AddType(kind == SendKind.Transaction, isDelayed, message.ShardingKey);
    }

    public void AddMessage(RocketMQReceivedMessage message)
    {
        AddMessage(message.MessageId, message.Record.Body.Length, message.Tag, message.Keys, message.ShardingKey);
        var isDelayed = message.Property(MessageProperties.TimerOutMs) is not null
            || message.Property(MessageProperties.TimerDeliverMs) is not null
            || message.Property(MessageProperties.TimerDelayMs) is not null
            || (message.ReconsumeTimes == 0 && message.Property(MessageProperties.Delay) is not null);
        AddType(message.Property(MessageProperties.TransactionPrepared) is not null, isDelayed, message.ShardingKey);
        if (message.ReconsumeTimes > 0) Add("messaging.rocketmq.message.reconsume_times", message.ReconsumeTimes);
    }

    public IEnumerator<KeyValuePair<string, object?>> GetEnumerator() => _tags.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private void AddMessage(string id, int bodyBytes, string? tag, IReadOnlyList<string> keys, string? shardingKey)
    {
        Add("messaging.message.id", id);
        Add("messaging.message.body.size", bodyBytes);
        Add("messaging.rocketmq.message.tag", tag);
        if (keys.Count > 0) Add("messaging.rocketmq.message.keys", keys.ToArray());
        Add("messaging.rocketmq.message.group", shardingKey);
    }

    private void AddType(bool isTransaction, bool isDelayed, string? shardingKey) =>
        Add(
            "messaging.rocketmq.message.type",
            isTransaction ? "transaction" : isDelayed ? "delay" : shardingKey is not null ? "fifo" : "normal");
}
