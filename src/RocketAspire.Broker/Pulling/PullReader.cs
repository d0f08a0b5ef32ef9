using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Stats;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Pulling;

/// <summary>What a pull read: the answer's code and header fields, and the messages.</summary>
internal readonly record struct PullAnswer(int Code, string Remark, PullMessageResponseHeader Header, ReadOnlyMemory<byte> Body, int Count)
{
    /// <summary>There were messages, and the filter wanted none.</summary>
    public bool NothingMatched { get; init; }
}

/// <summary>Reads a queue for a pull, turns the result into the answer's code, and records the group's progress.</summary>
internal sealed class PullReader(
    MessageStore store, ConsumerOffsetTable offsets, OutdatedOffsets outdated, Measurements measurements, LiveOptions liveOptions,
    TimeProvider time, ILogger logger)
{
    private readonly long _memoryBytes = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    public PullAnswer Pull(PullMessageRequestHeader header, SubscriptionGroupConfig group, IQueueFilter? filter)
    {
        var began = time.GetTimestamp();
        var result = offsets.Resets.Take(header.ConsumerGroup, header.Topic, header.QueueId) is { } reset
            ? Moved(header, reset)
            : Read(header, group, filter);
        var (counters, _, events) = measurements;
        counters.GetTook(time.GetElapsedTime(began));
        counters.Got(header.ConsumerGroup, header.Topic, result.Count, result.Body.Length);
        events.Read(header.Topic, header.ConsumerGroup, isRetry: false, result.Count, result.Body.Length);
        offsets.Pulled.Set(header.ConsumerGroup, header.Topic, header.QueueId, result.Header.NextBeginOffset);
        if (result.Code == ResponseCode.PullOffsetMoved)
            Log.OffsetMoved(logger, header.ConsumerGroup, header.Topic, header.QueueId, header.QueueOffset, result.Header.NextBeginOffset);
        return result;
    }

    public void CommitOffset(PullMessageRequestHeader header)
    {
        if (!header.Has(PullSysFlag.CommitOffset) || header.CommitOffset < 0 || liveOptions.IsSlave) return;
        if (outdated.Contains(header.Topic, header.QueueId, header.CommitOffset)) return;
        offsets.Commit(header.ConsumerGroup, header.Topic, header.QueueId, header.CommitOffset);
    }

    private PullAnswer Read(PullMessageRequestHeader header, SubscriptionGroupConfig group, IQueueFilter? filter)
    {
        var options = liveOptions.Current;
        var isSlave = liveOptions.IsSlave;
        var count = Math.Clamp(header.MaxMsgNums, 1, options.MaxTransferCount);
        var bytes = Math.Clamp(header.MaxMsgBytes ?? options.MaxTransferBytes, 1, options.MaxTransferBytes);
        var read = store.ReadQueue(header.Topic, header.QueueId, header.QueueOffset, count, bytes, filter);
        var code = CodeOf(read.Status, header.QueueOffset);
        var suggested = SuggestBroker(read.LagBytes, group, options);
        if (code == ResponseCode.PullOffsetMoved && isSlave && !options.OffsetCheckInSlave)
        {
            // A slave may simply be behind: the consumer asks the broker that its group reads from, and keeps its offset.
            code = ResponseCode.PullRetryImmediately;
            suggested = group.BrokerId;
        }

        // The end of the queue would skip all that the new topic has so far.
        if (code == ResponseCode.PullOffsetMoved && outdated.Contains(header.Topic, header.QueueId, header.QueueOffset))
        {
            var committed = offsets.Query(header.ConsumerGroup, header.Topic, header.QueueId);
            read = read with { NextBeginOffset = Math.Max(read.MinOffset, Math.Min(committed, read.MaxOffset)) };
        }

        var next = new PullMessageResponseHeader
        {
            SuggestWhichBrokerId = suggested,
            NextBeginOffset = code == ResponseCode.PullRetryImmediately && read.Status != QueueReadStatus.NoMatchedMessage && isSlave
                ? header.QueueOffset
                : read.NextBeginOffset,
            MinOffset = read.MinOffset,
            MaxOffset = read.MaxOffset,
        };
        return new(code, RemarkOf(read.Status), next, read.Body, read.Count)
        {
            NothingMatched = read.Status == QueueReadStatus.NoMatchedMessage,
        };
    }

    /// <summary>Tells the consumer to continue at an offset to which its group was reset.</summary>
    private PullAnswer Moved(PullMessageRequestHeader header, long offset)
    {
        var (min, max) = store.QueueBounds(header.Topic, header.QueueId);
        var next = new PullMessageResponseHeader { NextBeginOffset = offset, MinOffset = min, MaxOffset = max };
        return new(ResponseCode.PullOffsetMoved, OffsetRemarks.Reset, next, default, 0);
    }

    private static int CodeOf(QueueReadStatus status, long asked) =>
        status switch
        {
            QueueReadStatus.Found => ResponseCode.Success,
            QueueReadStatus.MessageWasRemoving or QueueReadStatus.NoMatchedMessage => ResponseCode.PullRetryImmediately,
            QueueReadStatus.NoMatchedLogicQueue or QueueReadStatus.NoMessageInQueue => asked == 0
                ? ResponseCode.PullNotFound
                : ResponseCode.PullOffsetMoved,
            QueueReadStatus.OffsetOverflowBadly or QueueReadStatus.OffsetTooSmall => ResponseCode.PullOffsetMoved,
            // The message must not be skipped, so the client retries here or at another node.
            QueueReadStatus.Damaged => ResponseCode.SystemError,
            _ => ResponseCode.PullNotFound,
        };

    /// <summary>The names that Apache's GetMessageStatus has, which clients log.</summary>
    private static string RemarkOf(QueueReadStatus status) => status switch
    {
        QueueReadStatus.Found => "FOUND",
        QueueReadStatus.NoMatchedMessage => "NO_MATCHED_MESSAGE",
        QueueReadStatus.MessageWasRemoving => "MESSAGE_WAS_REMOVING",
        QueueReadStatus.OffsetFoundNull => "OFFSET_FOUND_NULL",
        QueueReadStatus.OffsetOverflowBadly => "OFFSET_OVERFLOW_BADLY",
        QueueReadStatus.OffsetOverflowOne => "OFFSET_OVERFLOW_ONE",
        QueueReadStatus.OffsetTooSmall => "OFFSET_TOO_SMALL",
        QueueReadStatus.NoMatchedLogicQueue => "NO_MATCHED_LOGIC_QUEUE",
        QueueReadStatus.Damaged => "the message is damaged on this broker's disk and is being fetched from another",
        _ => "NO_MESSAGE_IN_QUEUE",
    };

    /// <summary>
    /// Only with slaveReadEnable is a consumer sent elsewhere: to a slave when it reads what the page cache no longer holds.
    /// </summary>
    private long SuggestBroker(long lagBytes, SubscriptionGroupConfig group, BrokerOptions options)
    {
        if (!options.SlaveReadEnable) return 0;
        var cached = _memoryBytes / 100 * options.AccessMessageInMemoryMaxRatio;
        return lagBytes > cached ? group.WhichBrokerWhenConsumeSlowly : group.BrokerId;
    }
}
