namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>
/// The topics or groups that a leader had at one moment, and that a replica hasn't shown yet. One look at an entry is enough, because
/// 5.3's replicas empty and refill their tables at each copy.
/// </summary>
/// <param name="leader">The settings of each entry as a text, by its name.</param>
internal sealed class MissingEntries(IReadOnlyDictionary<string, string> leader)
{
    private readonly Dictionary<string, HashSet<string>> _wanted =
        leader.ToDictionary(static one => one.Key, static one => new HashSet<string> { one.Value });

    public IReadOnlyCollection<string> Names => _wanted.Keys;

    /// <summary>Allows the leader's current settings too, and forgets the entries that it no longer has.</summary>
    public void Follow(IReadOnlyDictionary<string, string> current)
    {
        foreach (var (name, allowed) in _wanted.ToList())
        {
            if (current.TryGetValue(name, out var settings)) allowed.Add(settings);
            else _wanted.Remove(name);
        }
    }

    public void RemoveReached(IReadOnlyDictionary<string, string> replica)
    {
        foreach (var (name, settings) in replica)
            if (_wanted.GetValueOrDefault(name)?.Contains(settings) == true) _wanted.Remove(name);
    }
}
