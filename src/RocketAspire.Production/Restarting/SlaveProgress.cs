using RocketAspire.Clusters.Doctor.Replication;

namespace RocketAspire.Production.Restarting;

/// <summary>An offset that a consumer group has reached on a slave, and that the master lacks.</summary>
internal readonly record struct SlaveOffset(OffsetKey Key, long AtMaster, long AtSlave)
{
    private const int MostLines = 50;

    /// <summary>Says each offset with its values, so that the user can still set it.</summary>
    public static void List(List<SlaveOffset> lacking, string master, Func<OffsetKey, string> why, Action<string> say)
    {
        foreach (var (key, atMaster, atSlave) in lacking.Take(MostLines))
        {
            say($"{key.Group} may repeat messages in queue {key.Queue} of {key.Topic}: it has reached {atSlave} on a slave, and {master} "
                + $"keeps {atMaster}: {why(key)}");
        }

        if (lacking.Count > MostLines) say($"{master} lacks {lacking.Count - MostLines} further offsets of its slaves");
    }
}

/// <summary>
/// Decides from readings of a master and its slaves which offsets the master should get back. In doubt the master keeps its own, because
/// that repeats messages and skips none.
/// </summary>
/// <remarks>The master gets an offset that has grown on a slave, unless its own offset has changed or its queue ends earlier.</remarks>
internal sealed class SlaveProgress
{
    private const long NoOffset = -1;

    private readonly Lock _gate = new();
    private readonly Dictionary<OffsetKey, long> _master;

    /// <summary>The highest values, because a slave replaces its offsets with those of a master that has returned.</summary>
    private readonly Dictionary<OffsetKey, long> _slaves = [];

    /// <summary>The queues in which a slave's offset has grown since the handover.</summary>
    private readonly HashSet<OffsetKey> _advanced = [];

    /// <summary>The queues in which the master's offset has changed since a slave's last progress.</summary>
    private readonly HashSet<OffsetKey> _changed = [];

    /// <summary>The queues whose offsets the master keeps, whatever the slaves report.</summary>
    private readonly HashSet<OffsetKey> _kept = [];

    /// <summary>The groups that were committing to the master, and so may have done it once more after its last reading.</summary>
    private readonly HashSet<string> _committing;

    /// <summary>Where a slave's offset fell during the outage: a consumer's seek, or a copy of a master that has just returned.</summary>
    private readonly Dictionary<OffsetKey, long> _lowered = [];
    private readonly Dictionary<int, IReadOnlyDictionary<OffsetKey, long>> _lastReadings = [];
    private bool _wasAway;

    /// <summary>Takes the offsets as they are at the handover.</summary>
    /// <param name="connected">The groups that have clients at the master.</param>
    public SlaveProgress(
        IReadOnlyDictionary<OffsetKey, long> master, IEnumerable<IReadOnlyDictionary<OffsetKey, long>> slaves,
        params IEnumerable<string> connected)
    {
        _committing = [.. connected];
        _master = new(master);
        foreach (var (index, offsets) in slaves.Index()) NoteSlave(offsets, index);
        _advanced.Clear();
    }

    /// <summary>Whether any consumer group has been at work since the handover.</summary>
    public bool HasConsumers
    {
        get
        {
            lock (_gate) return _committing.Count > 0 || _advanced.Count > 0;
        }
    }

    public List<SlaveOffset> Due => AheadOfMaster(_advanced.Where(MayCopy));

    /// <summary>All progress that the master lacks, also where it keeps its own offset.</summary>
    public List<SlaveOffset> Lacking => AheadOfMaster(_advanced);

    /// <param name="slave">Its place among the group's slaves.</param>
    public void NoteSlave(IReadOnlyDictionary<OffsetKey, long> offsets, int slave = 0)
    {
        lock (_gate)
        {
            var last = _lastReadings.GetValueOrDefault(slave, offsets);
            if (_wasAway) NoteLowered(last, offsets);
            _lastReadings[slave] = offsets;
            NoteAdvanced(offsets);
        }
    }

    /// <param name="offsets">Null when the master hasn't answered.</param>
    public void NoteMaster(IReadOnlyDictionary<OffsetKey, long>? offsets)
    {
        lock (_gate)
        {
            if (offsets is null)
            {
                _wasAway = true;
                return;
            }

            // A copy, because the loop adds to the master's offsets.
            var keys = offsets.Keys.Union(_master.Keys).ToList();
            foreach (var key in keys)
            {
                if (key.IsOfApplication) NoteMasterOffset(key, offsets.GetValueOrDefault(key, NoOffset));
            }

            _wasAway = false;
            SettleLowered();
        }
    }

    public void NoteCopied(SlaveOffset offset)
    {
        lock (_gate) _master[offset.Key] = offset.AtSlave;
    }

    public void LeaveToMaster(OffsetKey key)
    {
        lock (_gate) _kept.Add(key);
    }

    private void NoteLowered(IReadOnlyDictionary<OffsetKey, long> last, IReadOnlyDictionary<OffsetKey, long> offsets)
    {
        foreach (var (key, offset) in offsets)
        {
            var hasFallen = offset < last.GetValueOrDefault(key);
            if (hasFallen) _lowered.TryAdd(key, offset);
        }
    }

    private void NoteAdvanced(IReadOnlyDictionary<OffsetKey, long> offsets)
    {
        foreach (var (key, offset) in offsets)
        {
            if (!key.IsOfApplication) continue;
            var highest = _slaves.GetValueOrDefault(key);
            if (offset <= highest) continue;

            _slaves[key] = offset;
            _advanced.Add(key);
            _changed.Remove(key);
        }
    }

    private void NoteMasterOffset(OffsetKey key, long now)
    {
        var before = _master.GetValueOrDefault(key, NoOffset);
        if (now == before) return;
        _master[key] = now;

        var isResetOrDeleted = now < before;
        if (isResetOrDeleted) _kept.Add(key);

        var isLastCommit = _wasAway && _committing.Contains(key.Group);
        if (!isLastCommit) _changed.Add(key);
        if (!_wasAway) _committing.Add(key.Group);
    }

    /// <summary>An offset that fell to another value than the master's is a consumer's seek, so the master keeps its own.</summary>
    private void SettleLowered()
    {
        foreach (var (key, offset) in _lowered)
        {
            var isCopyOfMaster = offset == _master.GetValueOrDefault(key, NoOffset);
            if (!isCopyOfMaster) _kept.Add(key);
        }

        _lowered.Clear();
    }

    private bool MayCopy(OffsetKey key) => !_changed.Contains(key) && !_kept.Contains(key);

    /// <param name="keys">A query that runs under the lock.</param>
    private List<SlaveOffset> AheadOfMaster(IEnumerable<OffsetKey> keys)
    {
        lock (_gate)
        {
            List<SlaveOffset> ahead = [];
            foreach (var key in keys)
            {
                var atMaster = Math.Max(0, _master.GetValueOrDefault(key));
                var atSlave = _slaves[key];
                if (atSlave > atMaster) ahead.Add(new SlaveOffset(key, atMaster, atSlave));
            }

            return ahead;
        }
    }
}
