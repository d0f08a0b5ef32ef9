namespace RocketAspire.Client.Consuming;

/// <summary>Sets the offset at which a queue is fetched, and keeps the group's stored progress in step with it.</summary>
internal sealed class QueueCursor(
    ConsumerQueue queue, FetchSettings settings, IOffsetStore offsets, QueueStarts starts, QueueTail tail, ConsumerGroupCalls calls)
{
    public ConsumerQueue Queue => queue;

    public QueueTail Tail => tail;

    /// <inheritdoc cref="ConsumerGroupCalls.ConnectionTo"/>
    public NodeConnection ConnectionTo((string Address, long BrokerId) node) => calls.ConnectionTo(node);

    /// <summary>
    /// Returns the progress that a pull carries; -1: none. A slave would not forward it, and a master that may have lost the queue's tail
    /// must not store it.
    /// </summary>
    public long TakeProgress(NodeConnection node) =>
        settings.CommitsByPull && node.IsMaster && tail.IsValidAt(node) ? offsets.TakeForPull(queue.Queue) : -1;

    /// <summary>Sets the first offset: the group's progress, or for a new queue the configured start.</summary>
    public async ValueTask BeginAsync(CancellationToken cancellationToken)
    {
        var (found, isStored) = await starts.FindAsync(queue.Queue, cancellationToken).ConfigureAwait(false);
        var offset = await CheckStartAsync(found, isStored, cancellationToken).ConfigureAwait(false);
        queue.Begin(offset);
        // Stores the start, so that the queue's next owner continues here and not at the later end of the queue.
        var hasMoved = offset != found;
        if ((isStored && !hasMoved) || !settings.NotesProgress) return;
        queue.Finish([], offsets);
        if (hasMoved || settings.From != ConsumeFromWhere.FirstOffset)
            await offsets.PersistAsync([queue.Queue], cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask MoveAsync(long asked, long next, CancellationToken cancellationToken)
    {
        queue.Correct(asked, next);
        // The progress stays with a queue that was dropped meanwhile, and its last commit needs the position.
        if (queue.IsDropped) return;
        var isCommitAhead = offsets.Noted(queue.Queue) > next;
        if (settings.NotesProgress) queue.Finish([], offsets);
        else if (isCommitAhead) offsets.Note(queue.Queue, next);
        if (!queue.IsDropped) tail.Forget();
        if (settings.NotesProgress || isCommitAhead) await offsets.PersistAsync([queue.Queue], cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A paused queue needs to know the message before its start too, long before its first pull.</summary>
    private async ValueTask<long> CheckStartAsync(long offset, bool isStored, CancellationToken cancellationToken)
    {
        try
        {
            return await tail.BeginAsync(calls.ReaderOf(queue.Queue.BrokerName), offset, cancellationToken).ConfigureAwait(false);
        }
        catch (RocketMQResponseException) when (isStored)
        {
            // The next attempt reads the offset again, because a master that refuses pulls may lower it before it opens.
            queue.SetStarted();
            throw;
        }
        catch (RocketMQResponseException)
        {
            // The caller must still store this start. The first pull checks it again, and reports the refusal.
            return offset;
        }
    }
}
