using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Queries;

/// <summary>QUERY_MESSAGE (12): messages by one of their keys, from the index.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/processor/QueryMessageProcessor.java
/// </remarks>
internal sealed class QueryMessageProcessor(MessageStore store, LiveOptions liveOptions)
    : ImmediateProcessor<QueryMessageRequestHeader>(RequestCode.QueryMessage)
{
    // maxMsgsNumBatch of Apache.
    private const int MaxMessages = 64;

    // The most index entries that one query examines, since hashes collide and messages expire.
    private const int MaxLooks = 4096;
    private const int LookFurther = 8;

    // What fits in a frame, with room for its header.
    private const int MaxBytes = 15 * 1024 * 1024;

    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request, QueryMessageRequestHeader header)
    {
        var found = Find(header, out var looked);
        var end = looked ? store.Queries.IndexEnd : default;
        var response = found.Length > 0
            ? request.CreateResponse(ResponseCode.Success, body: found)
            : request.CreateResponse(ResponseCode.QueryNotFound, "can not find message, maybe time range not correct");
        new QueryMessageResponseHeader(end.StoreTimestamp, end.PhysicalOffset).AddTo(response.ExtFields);
        return response;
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
}
