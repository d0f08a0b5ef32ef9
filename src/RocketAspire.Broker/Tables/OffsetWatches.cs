namespace RocketAspire.Broker.Tables;

/// <summary>
/// The offsets of queues that groups pop, and for each whether another writer has reset it since. The offset table's lock guards it.
/// </summary>
/// <remarks>
/// <para>
/// A reset is an event, because a comparison of offsets can't tell it from progress that is being written, and misses a reset to the
/// current offset. It occurs when a request sets the offset (reset, update, clone), when a pull or a copy from another node changes it, and
/// when its topic or group is deleted. The ledger then writes the reset to the log and forgets the invisible messages.
/// </para>
/// <para>
/// That happens with the next pop or within 200 ms, and a crash before can undo the reset. A topic's deletion survives a crash, because the
/// replay skips the check points that precede it.
/// </para>
/// </remarks>
internal sealed class OffsetWatches
{
    private readonly Dictionary<(string Topic, string Group, int QueueId), bool> _isReset = [];

    public bool IsReset((string Topic, string Group, int QueueId) key) => _isReset.GetValueOrDefault(key);

    /// <summary>Watches the offset from now on, and returns whether it was reset since the previous call.</summary>
    public bool Take((string Topic, string Group, int QueueId) key)
    {
        var wasReset = IsReset(key);
        _isReset[key] = false;
        return wasReset;
    }

    /// <summary>Has no effect on an offset that isn't watched.</summary>
    public void Reset((string Topic, string Group, int QueueId) key)
    {
        if (_isReset.ContainsKey(key)) _isReset[key] = true;
    }

    public void ResetWhere(Func<(string Topic, string Group, int QueueId), bool> matches)
    {
        foreach (var key in _isReset.Keys.Where(matches).ToList()) _isReset[key] = true;
    }

    public void Clear() => _isReset.Clear();
}
