using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Popping;

/// <summary>Looks for a pop's messages in one queue after the other, and hands them out.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/broker/src/main/java/org/apache/rocketmq/broker/processor/PopMessageProcessor.java
/// </remarks>
internal sealed class PopReader(
    PopQueueReader queues, PopRetryTopics retryTopics, TopicConfigTable topics, SubscriptionGroupTable groups, LiveOptions liveOptions,
    PopImitation imitation, TimeProvider time)
{
    private int _popped;

    public PopBatch Pop(PopMessageRequestHeader header, TopicConfig topic, IQueueFilter? filter)
    {
        var options = liveOptions.Current;
        var reviveQid = header.Order
            ? PopReceipt.OrderReviveQid
            : (Interlocked.Increment(ref _popped) & int.MaxValue) % options.Pop.ReviveQueueNum;
        var batch = new PopBatch(
            Math.Max(1, header.MaxMsgNums),
            options.MaxTransferBytes,
            time.GetUtcNow().ToUnixTimeMilliseconds(),
            reviveQid,
            options.Rules.LimitsBytesOfPop
        );
        var turn = PopTurn.Next(topic, groups.Peek(header.ConsumerGroup), header.Order, options.Pop);
        if (turn.IsRetryFirst) PopRetries(header, filter, batch, turn);
        if (header.QueueId < 0) PopTopic(header, topic, filter, batch, turn);
        else queues.PopQueue(header, topic.TopicName, header.QueueId, filter, batch);
        if (!turn.IsRetryFirst && !header.Order && !batch.IsFull) PopRetries(header, filter, batch, turn);
        imitation.CheckSize(header, batch);
        return batch;
    }

    /// <summary>Whether a queue that the pop looked at got longer since.</summary>
    public bool HasMore(PopMessageRequestHeader header, TopicConfig topic, PopBatch batch)
    {
        long ends = 0;
        if (header.QueueId >= 0) ends = queues.EndOf(topic.TopicName, header.QueueId);
        else for (var queueId = 0; queueId < topic.ReadQueueNums; queueId++) ends += queues.EndOf(topic.TopicName, queueId);
        if (!header.Order)
        {
            foreach (var retry in RetryTopics(header.Topic, header.ConsumerGroup))
            {
                for (var queueId = 0; queueId < (topics.Find(retry)?.ReadQueueNums ?? 0); queueId++) ends += queues.EndOf(retry, queueId);
            }
        }

        return ends > batch.SeenEnds;
    }

    /// <inheritdoc cref="PopRetryTopics.ToRead"/>
    public string[] RetryTopics(string topic, string group) => retryTopics.ToRead(topic, group);

    private void PopRetries(PopMessageRequestHeader header, IQueueFilter? filter, PopBatch batch, PopTurn turn)
    {
        // The answer can describe only one kind of retry topic for each queue id, so one pop reads only one of the two.
        var retries = RetryTopics(header.Topic, header.ConsumerGroup);
        var before = batch.Count;
        for (var i = 0; i < retries.Length; i++)
        {
            if (topics.Find(retries[(turn.Random + i) % retries.Length]) is not { } retry) continue;
            var wanted = imitation.FilterOfRetries(header, filter, retryTopics.FilterOf(retry.TopicName));
            if (batch.Count == before) PopTopic(header, retry, wanted, batch, turn);
            else for (var queueId = 0; queueId < retry.ReadQueueNums; queueId++) queues.Pass(retry.TopicName, queueId, header, batch);
        }
    }

    private void PopTopic(PopMessageRequestHeader header, TopicConfig topic, IQueueFilter? filter, PopBatch batch, PopTurn turn)
    {
        for (var i = 0; i < topic.ReadQueueNums; i++)
            queues.PopQueue(header, topic.TopicName, turn.QueueAt(i, topic.ReadQueueNums), filter, batch);
    }
}
