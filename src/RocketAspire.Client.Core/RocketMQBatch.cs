using System.Text;

namespace RocketAspire.Client;

/// <summary>Splits messages into batches that brokers accept.</summary>
public static class RocketMQBatch
{
    /// <summary>The default batch size, 1 MiB, as Apache recommends. Brokers refuse batches over 4 MiB by default.</summary>
    public const int DefaultMaxBytes = 1024 * 1024;

    // Lengths, magic number and CRC of each message; then UNIQ_KEY, WAIT and INSTANCE_ID with their separators.
    private const int Overhead = 22 + 96;

    /// <summary>
    /// Splits messages into batches for <see cref="RocketMQProducer.SendBatchAsync"/>, keeping their order. Each batch has one topic, one
    /// sharding key and at most <paramref name="maxBytes"/> bytes. A larger message gets a batch of its own. Properties that interceptors
    /// and tracing add during the send don't count.
    /// </summary>
    /// <param name="messages">The messages to split.</param>
    /// <param name="maxBytes">The maximum size of a batch in bytes. The default is 1 MiB.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="maxBytes"/> is less than 1.</exception>
    public static IEnumerable<IReadOnlyList<RocketMQMessage>> Split(IEnumerable<RocketMQMessage> messages, int maxBytes = DefaultMaxBytes)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxBytes, 1);
        return SplitCore(messages, maxBytes);
    }

    private static IEnumerable<IReadOnlyList<RocketMQMessage>> SplitCore(IEnumerable<RocketMQMessage> messages, int maxBytes)
    {
        var batch = new List<RocketMQMessage>();
        long bytes = 0;
        foreach (var message in messages)
        {
            var size = SizeOf(message);
            if (batch.Count > 0 && (bytes + size > maxBytes || !FitsTo(batch[0], message)))
            {
                yield return batch;
                batch = [];
                bytes = 0;
            }

            batch.Add(message);
            bytes += size;
        }

        if (batch.Count > 0) yield return batch;
    }

    private static bool FitsTo(RocketMQMessage first, RocketMQMessage message) =>
        (first.Topic, first.WaitUntilStored, first.ShardingKey) == (message.Topic, message.WaitUntilStored, message.ShardingKey);

    private static int SizeOf(RocketMQMessage message)
    {
        var size = Overhead + message.Body.Length + (message.MessageId?.Length ?? 0);
        foreach (var (name, value) in message.Properties) size += Encoding.UTF8.GetByteCount(name) + Encoding.UTF8.GetByteCount(value) + 2;
        foreach (var key in message.Keys) size += Encoding.UTF8.GetByteCount(key) + 7;
        if (message.Tag is { } tag) size += Encoding.UTF8.GetByteCount(tag) + 6;
        if (message.ShardingKey is { } sharding) size += Encoding.UTF8.GetByteCount(sharding) + 15;
        return size;
    }
}
