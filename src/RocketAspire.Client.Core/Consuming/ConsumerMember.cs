using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Client.Consuming;

internal sealed class ConsumerMember(ConsumerSession session, DirectHandler? direct, ILogger logger) : SessionMember(session, direct)
{
    public override async ValueTask ResetOffsetsAsync(
        string topic,
        IReadOnlyDictionary<MessageQueue, long> offsets,
        CancellationToken cancellationToken
    )
    {
        Log.OffsetsReset(logger, Group, offsets.Count, topic);
        // All queues move before the first commit, so that a stop meanwhile stores no old offset.
        var moved = new List<ConsumerQueue>();
        foreach (var (name, offset) in offsets)
        {
            if (name.Topic != topic || session.Queues.Find(name) is not { } queue) continue;
            session.Move(queue, offset);
            moved.Add(queue);
        }

        await Task.WhenAll(moved.Select(queue => session.CommitMoveAsync(queue, cancellationToken))).ConfigureAwait(false);
    }

    public override IReadOnlyDictionary<MessageQueue, long> Offsets(string topic) => session.Queues.All
        .Where(queue => queue.Queue.Topic == topic && session.Offsets.Noted(queue.Queue) >= 0)
        .ToDictionary(static queue => queue.Queue, queue => session.Offsets.Noted(queue.Queue));

    protected override IEnumerable<(MessageQueue Name, ProcessQueueInfo Info)> QueueInfos() =>
        session.Queues.All.OrderBy(static queue => queue.Queue).Select(queue => (queue.Queue, InfoOf(queue)));

    private ProcessQueueInfo InfoOf(ConsumerQueue queue)
    {
        var (count, bytes, first, last) = queue.Cached;
        return new()
        {
            // Before the first finished message, the progress is the group's offset.
            CommitOffset = session.Offsets.Noted(queue.Queue) is >= 0 and var noted ? noted : queue.Progress,
            CachedMsgCount = count,
            CachedMsgMinOffset = first,
            CachedMsgMaxOffset = last,
            CachedMsgSizeInMiB = (int)(bytes / (1024 * 1024)),
            // A new leader judges the lock by its time. The lock lasts there twice as long as this consumer trusts it.
            Locked = queue.LockedAt != 0,
            LastLockTimestamp =
                queue.LockedAt == 0
                    ? 0
                    : session.Client.Time.GetUtcNow().ToUnixTimeMilliseconds()
                        - (long)session.Client.Time.GetElapsedTime(queue.LockedAt).TotalMilliseconds,
            Droped = queue.IsDropped,
            LastPullTimestamp = queue.LastPullMs,
            LastConsumeTimestamp = queue.LastConsumeMs,
        };
    }
}
