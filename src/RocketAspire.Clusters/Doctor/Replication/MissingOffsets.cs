namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>
/// The offsets that a leader had at one moment, and that a replica hasn't reached yet. The leader's offsets keep moving, so a replica has
/// reached one when its value lies among those that the leader has had since. A value beyond them is from before a reset.
/// </summary>
internal sealed class MissingOffsets(NodeTables leader)
{
    private readonly Dictionary<OffsetKey, (long Least, long Most)> _wanted =
        leader.NeededOffsets.ToDictionary(static one => one.Key, static one => (one.Value, one.Value));

    public IReadOnlyCollection<OffsetKey> Keys => _wanted.Keys;

    /// <summary>Allows the leader's current values too, and forgets the offsets that it no longer has.</summary>
    public void Follow(NodeTables current)
    {
        foreach (var (key, (least, most)) in _wanted.ToList())
        {
            if (current.Needs(key) && current.Offsets.TryGetValue(key, out var offset))
                _wanted[key] = (Math.Min(least, offset), Math.Max(most, offset));
            else
                _wanted.Remove(key);
        }
    }

    /// <returns>The offsets that the replica has reached with these values.</returns>
    public List<OffsetKey> RemoveReached(IReadOnlyDictionary<OffsetKey, long> replica)
    {
        var reached = _wanted
            .Where(one => replica.TryGetValue(one.Key, out var offset) && offset >= one.Value.Least && offset <= one.Value.Most)
            .Select(static one => one.Key).ToList();
        foreach (var key in reached) _wanted.Remove(key);
        return reached;
    }
}
