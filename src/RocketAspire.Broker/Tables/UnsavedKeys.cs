namespace RocketAspire.Broker.Tables;

/// <summary>The keys of a table that changed since its file was written. The table's lock guards it.</summary>
internal sealed class UnsavedKeys
{
    // The number of each key's last change.
    private readonly Dictionary<string, long> _keys = new(StringComparer.Ordinal);

    public long Last { get; private set; }

    public IReadOnlyCollection<string> Keys => _keys.Keys;

    public void Note(string key) => _keys[key] = ++Last;

    /// <summary>The file holds all changes up to that one.</summary>
    public void ForgetUpTo(long change)
    {
        foreach (var (key, last) in _keys)
        {
            if (last <= change) _keys.Remove(key);
        }
    }
}
