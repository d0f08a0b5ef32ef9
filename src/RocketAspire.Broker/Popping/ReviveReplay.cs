using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Tables;
using RocketAspire.Broker.Writing;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Popping;

/// <summary>Reads the revive log into memory, from where it is still needed.</summary>
/// <remarks>
/// At a damaged record, all groups that use its queue of the revive log go back to their offsets, and the broker logs their names.
/// </remarks>
internal sealed class ReviveReplay(ReviveLog log, DeletedTopics deleted, MessageStore store, ConsumerOffsetTable offsets, ILogger logger)
{
    private const int ReadCount = 1024;
    private const int ReadBytes = 1 << 20;

    /// <summary>The places of a check point's messages, ascending.</summary>
    public static long[] MessagesOf(PopCheckPointBody body) =>
        [.. (body.Offsets.Count > 0 ? body.Offsets : Enumerable.Range(0, body.Count)).Select(offset => body.StartOffset + offset).Order()];

    /// <summary>No other thread writes meanwhile.</summary>
    public void Fill(PopState state)
    {
        var (read, damaged) = (0, new HashSet<int>());
        foreach (var (topic, queueId) in store.Queues)
        {
            if (topic == log.Topic && !ReadQueue(state, queueId, ref read)) damaged.Add(queueId);
        }

        foreach (var queue in state.Popped())
        {
            // Resets count from here on.
            offsets.TakeReset(queue.Group, queue.Topic, queue.QueueId, out var committed);
            // A lost check point would hide its messages forever, so the group goes back to its offset.
            queue.IsResetPending = damaged.Contains(log.QueueOf(queue.Topic, queue.Group, queue.QueueId));
            if (!queue.IsResetPending)
            {
                // Apache's brokers know a group's position only from its offset, so the log must not make up for an offset that is lost.
                queue.IsResetPending = offsets.Copies.StopAfterPull && (offsets.Copies.AreMissed || committed < 0);
                continue;
            }

            // Without an offset the group would begin at the queue's end.
            if (committed < 0) offsets.CommitPopped(queue.Group, queue.Topic, queue.QueueId, committed = 0);
            Log.PopsRepeated(logger, queue.Group, queue.Topic, queue.QueueId, committed);
        }

        if (read > 0) Log.PopStateRead(logger, read, state.Count);
    }

    /// <summary>Returns whether all records could be read.</summary>
    private bool ReadQueue(PopState state, int queueId, ref int count)
    {
        var (min, max) = store.QueueBounds(log.Topic, queueId);
        var at = Math.Max(min, offsets.Query(PopTopics.ReviveGroup, log.Topic, queueId));

        // The offset may be on disk and the end of the log lost: what is written there from now on must be read next time.
        if (at > max) offsets.Commit(PopTopics.ReviveGroup, log.Topic, queueId, max);
        var missing = max - at;
        while (at < max)
        {
            var read = store.ReadQueue(log.Topic, queueId, at, ReadCount, ReadBytes, null);
            foreach (var record in MessageRecordCodec.DecodeAll(read.Body))
            {
                if (TryApply(state, record, queueId)) missing--;
                count++;
            }

            if (read.NextBeginOffset <= at) break;
            at = read.NextBeginOffset;
        }

        return missing <= 0;
    }

    private bool TryApply(PopState state, MessageRecord record, int reviveQueue)
    {
        state.Wrote(reviveQueue, record.QueueOffset);
        try
        {
            var tag = MessageProperties.Get(record.Properties.Span, MessageProperties.Tags);
            if (tag == PopCheckPointBody.Tag)
            {
                var body = PopCheckPointBody.Decode(record.Body.Span);
                if (!deleted.WasDeletedAfter(body.Topic, record.PhysicalOffset))
                    state.Apply(body, MessagesOf(body), reviveQueue, record.QueueOffset);
                return true;
            }

            var ack = PopAckBody.Decode(record.Body.Span);
            state.Finish(new CheckPointKey(ack.Topic, ack.Group, ack.QueueId, ack.StartOffset, ack.PopTime), ack.AckOffsets);
            return tag is PopAckBody.Tag or PopAckBody.BatchTag;
        }
        catch (FastJsonException e)
        {
            Log.PopRecordUnreadable(logger, record.PhysicalOffset, e.Message);
            return false;
        }
    }
}
