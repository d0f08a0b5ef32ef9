namespace RocketAspire.Broker.Lite;

/// <summary>
/// One lite topic's messages by their places in the log, in bytes. These places serve as its offsets: they only grow, are the same on all
/// nodes that have this log, and need no file of their own. Guarded by the parent's gate.
/// </summary>
internal sealed class LiteQueue
{
    private readonly List<(long Place, long StoredAt, int QueueId)> _messages = [];

    public int Count => _messages.Count;

    public long First => _messages.Count == 0 ? 0 : _messages[0].Place;

    /// <summary>The offset after the last message.</summary>
    public long End => _messages.Count == 0 ? 0 : _messages[^1].Place + 1;

    /// <summary>Unix milliseconds.</summary>
    public long LastStoredAt { get; private set; }

    public long PlaceAt(int index) => _messages[index].Place;

    /// <summary>Unix milliseconds.</summary>
    public long StoredAt(int index) => _messages[index].StoredAt;

    public int QueueIdAt(int index) => _messages[index].QueueId;

    /// <summary><see cref="End"/> for the index behind the last message.</summary>
    public long PlaceOrEnd(int index) => index < Count ? PlaceAt(index) : End;

    /// <param name="place">Greater than the places of all earlier messages.</param>
    /// <param name="storedAt">Unix milliseconds.</param>
    /// <param name="lifetimeMs">After so long without a message the earlier ones had expired; 0: never.</param>
    public void Add(long place, long storedAt, int queueId, long lifetimeMs)
    {
        // Expiry follows from the messages' store times alone, so that a restart finds the same messages.
        if (lifetimeMs > 0 && Count > 0 && storedAt - LastStoredAt > lifetimeMs) _messages.Clear();
        _messages.Add((place, storedAt, queueId));
        LastStoredAt = storedAt;
    }

    /// <summary>The first message at the offset or behind it; <see cref="Count"/> when there is none.</summary>
    public int IndexOf(long offset)
    {
        var index = _messages.BinarySearch((offset, long.MinValue, 0));
        return index < 0 ? ~index : index;
    }

    /// <summary>The first message that was stored then or later; <see cref="Count"/> when there is none.</summary>
    public int IndexAt(long storedAt)
    {
        var index = _messages.FindIndex(message => message.StoredAt >= storedAt);
        return index < 0 ? Count : index;
    }

    /// <summary>Forgets messages that the log deleted.</summary>
    public void DropBefore(long place)
    {
        if (First < place) _messages.RemoveRange(0, IndexOf(place));
    }

    /// <summary>Forgets one that can't be read.</summary>
    public void DropAt(int index) => _messages.RemoveAt(index);
}
