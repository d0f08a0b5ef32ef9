using System.Globalization;
using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Housekeeping;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Tables;
using RocketAspire.Broker.Writing;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Timers;

/// <summary>
/// Delivers delayed messages: each level's queue is in order of time, so only its head needs watching. Only a broker that accepts writes
/// delivers.
/// </summary>
/// <remarks>
/// One loop serves all levels and sleeps until the earliest head is due. Delivery is at least once: the progress is on disk every
/// flushDelayOffsetInterval.
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/store/src/main/java/org/apache/rocketmq/store/schedule/ScheduleMessageService.java
/// </remarks>
internal sealed class ScheduleMessageService(
    MessageStore store, MessageWriter writer, DelayOffsetTable offsets, IReadOnlyList<long> delaysMs, TimeProvider time, ILogger logger)
    : IAsyncDisposable
{
    private const int ReadCount = 32;
    private const int ReadBytes = 256 * 1024;
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

    private readonly DeliveryLoop _loop = new(store, TopicNames.Schedule, "Delivering delayed messages", time, logger);

    public void Start() => _loop.Start(DeliverDue);

    /// <summary>Where a level's delivery stands and its queue ends, for the runtime info: "12,15".</summary>
    public string Progress(int level) => string.Create(
        CultureInfo.InvariantCulture, $"{offsets.Get(level) ?? 0},{store.QueueBounds(TopicNames.Schedule, level - 1).Max}");

    /// <summary>
    /// Where the log begins that holds undelivered messages, in bytes; <see cref="long.MaxValue"/> when all are delivered.
    /// </summary>
    public long NeedsFrom() => UndeliveredBound.From(
        store, TopicNames.Schedule, Enumerable.Range(1, delaysMs.Count).Select(level => (level - 1, offsets.Get(level) ?? 0)));

    public ValueTask DisposeAsync() => _loop.DisposeAsync();

    /// <summary>Looks at once whether something is due, and may be delivered now.</summary>
    public void Wake() => _loop.Wake();

    /// <inheritdoc cref="DeliveryLoop.StepAsync"/>
    internal Task StepAsync() => _loop.StepAsync();

    /// <summary>Delivers what is due in all levels, and returns the time until the next message is due.</summary>
    private TimeSpan DeliverDue()
    {
        if (!writer.AcceptsWrites(out _)) return DeliveryLoop.PauseAfterRefusal(writer);
        var next = TimeSpan.MaxValue;
        for (var level = 1; level <= delaysMs.Count; level++)
        {
            var wait = DeliverLevel(level);
            if (wait < next) next = wait;
        }

        return next;
    }

    private TimeSpan DeliverLevel(int level)
    {
        while (!_loop.IsStopping)
        {
            var bounds = store.QueueBounds(TopicNames.Schedule, level - 1);
            var offset = Math.Clamp(offsets.Get(level) ?? bounds.Min, bounds.Min, bounds.Max);
            if (offset >= bounds.Max) return TimeSpan.MaxValue;
            var read = store.ReadQueue(TopicNames.Schedule, level - 1, offset, ReadCount, ReadBytes, null);
            if (read.Status != QueueReadStatus.Found)
            {
                // The head was cleaned away meanwhile: go on where the queue begins now.
                if (read.NextBeginOffset > offset) offsets.Set(level, read.NextBeginOffset);
                return RetryInterval;
            }

            foreach (var record in MessageRecordCodec.DecodeAll(read.Body))
            {
                var wait = UntilDue(record, level);
                if (wait > TimeSpan.Zero) return wait;
                if (Deliver(record, level) is { } retry) return retry;
                offsets.Set(level, record.QueueOffset + 1);
            }
        }

        return TimeSpan.MaxValue;
    }

    private TimeSpan UntilDue(MessageRecord record, int level)
    {
        var now = time.GetUtcNow().ToUnixTimeMilliseconds();
        var dueAt = record.StoreTimestamp + delaysMs[level - 1];

        // A clock that was set back must not hold messages for longer than their delay.
        if (dueAt > now + delaysMs[level - 1]) return TimeSpan.Zero;
        return TimeSpan.FromMilliseconds(dueAt - now);
    }

    private TimeSpan? Deliver(MessageRecord record, int level)
    {
        if (record.RealPlace() is not var (topic, queueId) || topic == TopicNames.TransHalf)
        {
            // No consumer could ever receive it, and it must not block the level.
            Log.DelayNotDelivered(logger, level, $"the record at {record.PhysicalOffset} names no topic to go to and is skipped", 0);
            return null;
        }

        // As in Apache, the message keeps its level for the consumer to see, so it must bypass the delay this time.
        var moved = writer.Deleted.Move(record, record.Copy(topic, queueId, record.Properties), writer.AppendNow);
        if (moved is not { IsOk: false } result) return null;
        if (result.Status == AppendStatus.TopicTooLong)
        {
            Log.DelayNotDelivered(logger, level, $"the record at {record.PhysicalOffset} names too long a topic and is skipped", 0);
            return null;
        }

        Log.DelayNotDelivered(logger, level, result.Status.ToString(), (long)RetryInterval.TotalMilliseconds);
        return RetryInterval;
    }
}
