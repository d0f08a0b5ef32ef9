using System.Text;
using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Queries;

/// <summary>The requests by which tools look at stored messages.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/processor/QueryMessageProcessor.java
/// </remarks>
internal sealed class MessageQueries(MessageStore store, ConsumerGroupTable consumers, LiveOptions liveOptions)
{
    // maxMsgsNumBatch of Apache.
    private const int MaxMessages = 64;

    // The most index entries that one query examines, since hashes collide and messages expire.
    private const int MaxLooks = 4096;
    private const int LookFurther = 8;

    // What fits in a frame, with room for its header.
    private const int MaxBytes = 15 * 1024 * 1024;

    // A file of the usual size; mqadmin asks for 10.
    private const int MaxEntries = 300_000;

    /// <summary>VIEW_MESSAGE_BY_ID (33): one message by its place in the commit log.</summary>
    public RemotingCommand GetByOffset(RemotingCommand request, ViewMessageRequestHeader header)
    {
        if (store.Queries.ReadRecordBytes(header.Offset) is not { Length: > 0 } body)
            return request.CreateResponse(ResponseCode.SystemError, $"can not find message by the offset, {header.Offset}");

        return request.CreateResponse(ResponseCode.Success, body: body);
    }

    /// <summary>QUERY_MESSAGE (12): messages by one of their keys, from the index.</summary>
    public RemotingCommand GetByKey(RemotingCommand request, QueryMessageRequestHeader header)
    {
        var found = Find(header, out var looked);
        var end = looked ? store.Queries.IndexEnd : default;
        var response = found.Length > 0
            ? request.CreateResponse(ResponseCode.Success, body: found)
            : request.CreateResponse(ResponseCode.QueryNotFound, "can not find message, maybe time range not correct");
        new QueryMessageResponseHeader(end.StoreTimestamp, end.PhysicalOffset).AddTo(response.ExtFields);
        return response;
    }

    /// <summary>QUERY_CONSUME_QUEUE (321): entries of a consume queue as they stand on disk.</summary>
    public RemotingCommand GetQueueEntries(RemotingCommand request, QueryConsumeQueueRequestHeader header)
    {
        var read = store.Queries.ReadEntries(header.Topic, header.QueueId, header.Index, Math.Clamp(header.Count, 0, MaxEntries));
        if (read is null) return request.CreateResponse(ResponseCode.SystemError, $"{header.QueueId}@{header.Topic} is not exist!");
        var (min, max) = store.QueueBounds(header.Topic, header.QueueId);
        if (header.Index < min || header.Index >= max)
            return request.CreateResponse(ResponseCode.Success, $"Index {header.Index} of {header.QueueId}@{header.Topic} is not exist!");

        var entries = new List<ConsumeQueueData>(read.Count);
        foreach (var entry in read) entries.Add(new(entry.PhysicalOffset, entry.Size, entry.TagsCode));
        var subscription = header.ConsumerGroup is { } group ? consumers.FindSubscription(group, header.Topic, out _) : null;
        var body = new QueryConsumeQueueBody
        {
            Subscription = subscription,
            FilterData =
                header.ConsumerGroup is null ? null
                : subscription is null ? $"{header.ConsumerGroup}@{header.Topic} is not online!"
                : Describe(subscription),
            Entries = entries,
            MaxQueueIndex = max,
            MinQueueIndex = min,
        };
        return request.CreateResponse(ResponseCode.Success, body: body.Encode());
    }

    /// <summary>The records' bytes in the order of the log.</summary>
    /// <param name="looked">False when the index knows no such key.</param>
    private byte[] Find(QueryMessageRequestHeader header, out bool looked)
    {
        looked = false;
        var max = Math.Clamp(header.IsUniqueKey ? liveOptions.Current.DefaultQueryMaxNum : header.MaxNum, 0, MaxMessages);
        List<byte[]> found = [];
        for (var looks = max; looks > 0; looks = looks < MaxLooks ? looks * LookFurther : 0)
        {
            var offsets = store.Queries.FindByKey(header.Topic, header.Key, looks, header.BeginTimestamp, header.EndTimestamp);
            looked |= offsets.Count > 0;
            found = [.. offsets.Select(store.Queries.ReadRecordBytes).Where(record => Has(record, header)).Take(max)];
            // Fewer than asked for: the index holds no more of this hash.
            if (found.Count == max || offsets.Count < looks) break;
        }

        // The index gave the newest first.
        found.Reverse();
        using var body = new MemoryStream();
        foreach (var record in found)
        {
            if (body.Length > 0 && body.Length + record.Length > MaxBytes) break;
            body.Write(record);
        }

        return body.ToArray();
    }

    /// <summary>
    /// Another topic's key may have the same hash: <c>BB</c> in <c>AaTopic</c> and <c>Aa</c> in <c>BBTopic</c>. A record that is gone is
    /// empty.
    /// </summary>
    private static bool Has(byte[] bytes, QueryMessageRequestHeader header)
    {
        if (!MessageRecordCodec.TryDecode(bytes, out var record) || record?.Topic != header.Topic) return false;
        var properties = record.Properties.Span;
        return MessageProperties.Get(properties, MessageProperties.UniqKey) == header.Key
            || MessageProperties.Get(properties, MessageProperties.Keys)?.Split(' ').Contains(header.Key) is true;
    }

    /// <summary>A description for users; "null" for tags, for which the broker keeps no filter.</summary>
    private static string Describe(SubscriptionData subscription)
    {
        if (subscription.IsTagType) return "null";
        var json = new FastJsonWriter();
        json.StartObject();
        json.Property("clientVersion", subscription.SubVersion);
        json.Property("expression", subscription.SubString);
        json.Property("expressionType", subscription.ExpressionType);
        json.Property("topic", subscription.Topic);
        json.EndObject();
        return Encoding.UTF8.GetString(json.Written.Span);
    }
}
