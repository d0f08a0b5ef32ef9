using System.Text;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Store.Log;

internal sealed class AppendRules(long fileSize)
{
    /// <summary>The batch, if it may be appended side by side.</summary>
    /// <exception cref="ArgumentException">It is empty, or not of one topic, queue and sysFlag.</exception>
    public static MessageRecord[] OneQueue(IReadOnlyList<MessageRecord> batch)
    {
        if (batch.Count == 0) throw new ArgumentException("A batch holds at least one message.", nameof(batch));
        foreach (var m in batch)
        {
            if (m.Topic != batch[0].Topic || m.QueueId != batch[0].QueueId || m.SysFlag != batch[0].SysFlag)
                throw new ArgumentException("A batch is of one topic, queue and sysFlag.", nameof(batch));
        }

        return [.. batch];
    }

    /// <param name="messages">To be appended together.</param>
    /// <param name="total">Bytes of their records; 0 when they are refused.</param>
    public AppendStatus Check(ReadOnlySpan<MessageRecord> messages, int maxBodyBytes, out int total)
    {
        long sum = 0;
        total = 0;
        foreach (var message in messages)
        {
            var m = ZeroCount.AddTo(message);
            if (m.Body.Length > maxBodyBytes) return AppendStatus.MessageTooLarge;
            if (m.Properties.Length > MessageRecordCodec.MaxPropertiesBytes) return AppendStatus.PropertiesTooLarge;
            if (IsTooLong(m.Topic)) return AppendStatus.TopicTooLong;
            sum += MessageRecordCodec.Measure(m);
        }

        if (sum + CommitLog.BlankHeadSize > fileSize || sum > int.MaxValue) return AppendStatus.MessageTooLarge;
        total = (int)sum;
        return AppendStatus.Ok;
    }

    // The names of retry topics and dead letters hold a group's name; such a record is of the second version.
    private static bool IsTooLong(string topic) =>
        Encoding.UTF8.GetByteCount(topic) is var length and > TopicNames.MaxTopicLength
        && (length > PopTopics.MaxRetryLength
            || !(PopTopics.IsRetry(topic) || topic.StartsWith(TopicNames.DlqPrefix, StringComparison.Ordinal)));
}
