using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace RocketAspire.Protocol.Remoting;

/// <summary>
/// The few string pairs of a custom header, in the order of arrival. Look-ups are linear: there are seldom more than fifteen.
/// </summary>
internal sealed class ExtFields : IEnumerable<KeyValuePair<string, string>>
{
    private KeyValuePair<string, string>[] _pairs;
    private int _count;

    // The bits of its keys, see BitOf: a key whose bit is missing needs no search.
    private ulong _keyBits;

    // Where a search begins: fields are mostly read in their order. Any value is right, so concurrent readers may overwrite it.
    private int _afterFound;

    public ExtFields() => _pairs = [];

    /// <param name="capacity">How many are to come: more have room too.</param>
    public ExtFields(int capacity) => _pairs = new KeyValuePair<string, string>[capacity];

    public int Count => _count;

    /// <summary>Reads null when absent; setting null removes nothing and adds nothing (Java leaves null fields out).</summary>
    public string? this[string key]
    {
        get => TryGet(key, out var value) ? value : null;
        set
        {
            if (value is not null) Set(key, value);
        }
    }

    public void Add(string key, string? value) => this[key] = value;

    public void Add(string key, long value) => Set(key, value.ToString(CultureInfo.InvariantCulture));

    public void Add(string key, bool value) => Set(key, value ? "true" : "false");

    public bool TryGet(string key, [NotNullWhen(true)] out string? value)
    {
        var at = IndexOf(key);
        value = at < 0 ? null : _pairs[at].Value;
        return value is not null;
    }

    public int GetInt32(string key, int fallback) =>
        TryGet(key, out var text) && int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var value)
            ? value
            : fallback;

    public long GetInt64(string key, long fallback) =>
        TryGet(key, out var text) && long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var value)
            ? value
            : fallback;

    /// <summary>The field as Java's Boolean.parseBoolean reads it, or <paramref name="fallback"/> when absent.</summary>
    public bool GetBoolean(string key, bool fallback) =>
        TryGet(key, out var text) ? text.Equals("true", StringComparison.OrdinalIgnoreCase) : fallback;

    public IEnumerator<KeyValuePair<string, string>> GetEnumerator()
    {
        for (var i = 0; i < _count; i++) yield return _pairs[i];
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    public override string ToString() => string.Join(',', this.Select(static pair => $"{pair.Key}={pair.Value}"));

    /// <summary>The pairs without an enumerator's allocation.</summary>
    public ReadOnlySpan<KeyValuePair<string, string>> AsSpan() => _pairs.AsSpan(0, _count);

    /// <summary>Most keys differ in length or in the first letter: those cost no call.</summary>
    private static bool IsSame(string one, string other) =>
        ReferenceEquals(one, other) || (one.Length == other.Length && (one.Length == 0 || one[0] == other[0]) && one == other);

    /// <summary>The keys of a send, which are single letters, have a bit each.</summary>
    private static ulong BitOf(string key) => key.Length == 0 ? 1 : 1UL << (key[0] + (key.Length * 7));

    private int IndexOf(string key)
    {
        if ((_keyBits & BitOf(key)) == 0) return -1;
        var at = _afterFound;
        for (var left = _count; left > 0; left--, at++)
        {
            if (at >= _count) at = 0;
            if (!IsSame(_pairs[at].Key, key)) continue;
            _afterFound = at + 1;
            return at;
        }

        return -1;
    }

    private void Set(string key, string value)
    {
        var at = IndexOf(key);
        if (at < 0)
        {
            if (_count == _pairs.Length) Array.Resize(ref _pairs, Math.Max(8, _count * 2));
            _keyBits |= BitOf(key);
            at = _count++;
        }

        _pairs[at] = new(key, value);
    }
}
