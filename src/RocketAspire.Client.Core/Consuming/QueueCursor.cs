namespace RocketAspire.Client.Consuming;

/// <summary>Sets the offset at which a queue is fetched, and keeps the group's stored progress in step with it.</summary>
internal sealed class QueueCursor(
    ConsumerQueue queue, FetchSettings settings, IOffsetStore offsets, QueueStarts starts, TailWatch tail, ConsumerGroupCalls calls)
{
    // The group's stored progress at the start; -1: none.
    private long _storedStart = -1;

    public ConsumerQueue Queue => queue;

    public TailWatch Tail => tail;

    /// <inheritdoc cref="ConsumerGroupCalls.ConnectionTo"/>
    public NodeConnection ConnectionTo((string Address, long BrokerId) node) => calls.ConnectionTo(node);

    /// <summary>
    /// Returns the progress that a pull carries; -1: none. A slave would not forward it, and a master that may have lost the queue's tail
    /// must not store it.
    /// </summary>
    public long TakeProgress(NodeConnection node)
    {
        var carriesProgress = settings.CommitsByPull && node.IsMaster && tail.IsValidAt(node);
        return carriesProgress ? offsets.TakeForPull(queue.Queue) : -1;
    }

    /// <summary>Sets the first offset: the group's progress, or for a new queue the configured start.</summary>
    public async ValueTask BeginAsync(CancellationToken cancellationToken)
    {
        var (found, isStored) = await starts.FindAsync(queue.Queue, cancellationToken).ConfigureAwait(false);
        var offset = await CheckStartAsync(found, isStored, cancellationToken).ConfigureAwait(false);
        queue.Begin(offset);
        if (isStored) _storedStart = found;
        var wasCorrected = offset != found;
        if (wasCorrected)
        {
            NoteMove(offset);
            await PersistAsync(cancellationToken).ConfigureAwait(false);
        }
        else if (!isStored && settings.NotesProgress)
        {
            // Stores the start, so that the queue's next owner continues here and not at the later end of the queue.
            NotePosition();
            if (settings.From != ConsumeFromWhere.FirstOffset) await PersistAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Continues at the offset that a broker has named in place of the one that a pull asked for.</summary>
    public async ValueTask MoveAsync(long asked, long next, CancellationToken cancellationToken)
    {
        queue.Correct(asked, next);
        NoteMove(next);
        // A queue that was dropped meanwhile keeps its progress, and its last commit needs the position.
        if (queue.IsDropped) return;
        tail.Forget();
        await PersistAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>An application that commits by itself keeps its progress, unless that lies beyond the new offset.</summary>
    private void NoteMove(long next)
    {
        if (settings.NotesProgress)
        {
            NotePosition();
            return;
        }

        var noted = offsets.Noted(queue.Queue);
        var committed = noted >= 0 ? noted : _storedStart;
        if (committed > next && !queue.IsDropped) offsets.Note(queue.Queue, next);
    }

    /// <summary>Makes the queue's position the group's progress, without finishing a message.</summary>
    private void NotePosition() => queue.Finish([], offsets);

    private ValueTask<FailedCommit[]> PersistAsync(CancellationToken cancellationToken) =>
        offsets.PersistAsync([queue.Queue], cancellationToken);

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
