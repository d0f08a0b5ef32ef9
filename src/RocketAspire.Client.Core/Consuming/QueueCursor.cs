namespace RocketAspire.Client.Consuming;

/// <summary>Sets the offset at which a queue is fetched, and keeps the group's stored progress in step with it.</summary>
internal sealed class QueueCursor(
    ConsumerQueue queue, FetchSettings settings, IOffsetStore offsets, QueueStarts starts, QueueRestartWatch restarts)
{
    public ConsumerQueue Queue => queue;

    public QueueRestartWatch Restarts => restarts;

    /// <inheritdoc cref="IOffsetStore.TakeForPull"/>
    public long TakeProgress() => offsets.TakeForPull(queue.Queue);

    /// <summary>Sets the first offset: the group's progress, or for a new queue the configured start.</summary>
    public async ValueTask BeginAsync(CancellationToken cancellationToken)
    {
        var (offset, known) = await starts.FindAsync(queue.Queue, cancellationToken).ConfigureAwait(false);
        await restarts.BeginAsync(offset, cancellationToken).ConfigureAwait(false);
        queue.Begin(offset);
        // Stores the start, so that the queue's next owner continues here and not at the later end of the queue.
        if (known || !settings.NotesProgress) return;
        queue.Finish([], offsets);
        if (settings.From != ConsumeFromWhere.FirstOffset)
            await offsets.PersistAsync([queue.Queue], cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask MoveAsync(long asked, long next, CancellationToken cancellationToken)
    {
        queue.Correct(asked, next);
        if (!settings.NotesProgress) return;
        queue.Finish([], offsets);
        await offsets.PersistAsync([queue.Queue], cancellationToken).ConfigureAwait(false);
    }
}
