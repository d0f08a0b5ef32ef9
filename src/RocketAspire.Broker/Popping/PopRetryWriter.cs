using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Broker.Writing;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Popping;

/// <remarks>
/// It never creates a group. The messages of a deleted group return while it still has its offsets, and are dropped otherwise.
/// </remarks>
internal sealed class PopRetryWriter(
    PopRetryTopics retryTopics, MessageStore store, MessageWriter writer, PopMetrics metrics, ReplicatedTables tables,
    LiveOptions liveOptions, BrokerAddress address)
{
    private const string OriginGroup = "ORIGIN_GROUP";

    /// <summary>Null when there is nothing to be written: the message, its topic or its group is gone.</summary>
    /// <param name="mustWait">The message awaits its repair, or a deletion is under way.</param>
    public AppendResult? Write(CheckPoint checkPoint, long message, out bool mustWait)
    {
        using var use = tables.Topics.Uses.Begin();
        var key = checkPoint.Key;
        var normal = PopTopics.Normal(key.Topic, key.Group);
        var topic = retryTopics.ToWrite(key.Topic, key.Group);
        mustWait = tables.Topics.IsBeingDeleted(topic);
        // A group that was deleted without its offsets may come back, and then needs its retries.
        var isWanted = tables.Groups.Peek(key.Group) is not null || tables.ConsumerOffsets.Query(key.Group, key.Topic, key.QueueId) >= 0;
        if (mustWait || !isWanted || tables.Topics.Find(normal) is null) return null;
        var read = store.ReadQueue(key.Topic, key.QueueId, message, 1, int.MaxValue, null);
        mustWait = read.Status == QueueReadStatus.Damaged;
        if (read.Count == 0 || MessageRecordCodec.DecodeAll(read.Body) is not [var record] || record.QueueOffset != message) return null;
        var result = writer.AppendNow(ToRetry(record, topic, RetryQueue(topic, normal, key), checkPoint));
        metrics.Retried(key.Topic, key.Group, result.Status);
        return result;
    }

    /// <summary>Makes the retry topic when it isn't there, with as many queues as it takes.</summary>
    private int RetryQueue(string topic, string normal, CheckPointKey key)
    {
        var isSeparate = liveOptions.Current.Pop.UseSeparateRetryQueue;
        var queues = isSeparate ? Math.Max(key.QueueId + 1, tables.Topics.Find(normal)?.WriteQueueNums ?? 1) : 1;
        var known = tables.Topics.Find(topic);
        if (known is null) tables.Topics.GetOrCreate(topic, queues, PermName.ReadWrite, 0);
        else if (known.WriteQueueNums < queues) tables.Topics.Put(known with { ReadQueueNums = queues, WriteQueueNums = queues });
        else return isSeparate ? key.QueueId : 0;
        // Else the group would begin behind the first message.
        for (var queueId = known?.WriteQueueNums ?? 0; queueId < queues; queueId++)
        {
            if (tables.ConsumerOffsets.Query(key.Group, topic, queueId) < 0) tables.ConsumerOffsets.Commit(key.Group, topic, queueId, 0);
        }

        return isSeparate ? key.QueueId : 0;
    }

    private MessageRecord ToRetry(MessageRecord record, string topic, int queueId, CheckPoint checkPoint)
    {
        var properties = record.Properties;
        if (record.ReconsumeTimes == 0 || MessageProperties.Get(properties.Span, MessageProperties.FirstPopTime) is null)
        {
            var stamped = MessageProperties.With(properties.Span, MessageProperties.FirstPopTime, checkPoint.Key.PopTime);
            // Consumers don't need it.
            if (PropertyRoom.Fits(stamped)) properties = stamped;
        }

        if (liveOptions.Current.Rules.AddsOriginGroup)
        {
            var named = MessageProperties.With(properties.Span, OriginGroup, checkPoint.Key.Group);
            if (PropertyRoom.Fits(named)) properties = named;
        }

        return new MessageRecord
        {
            Topic = topic,
            QueueId = queueId,
            Flag = record.Flag,
            SysFlag = record.SysFlag,
            BornTimestamp = record.BornTimestamp,
            BornHost = address.Host,
            StoreHost = address.Host,
            ReconsumeTimes = record.ReconsumeTimes + (checkPoint.IsPutOff ? 0 : 1),
            Body = record.Body,
            Properties = properties,
        };
    }
}
