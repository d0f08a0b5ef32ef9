using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace RocketAspire.Clusters.Settings;

/// <summary>
/// Refuses documents that would overflow the stack of the YAML library, which reads lists and compares keys by recursion.
/// </summary>
internal sealed class YamlShape
{
    /// <summary>Our formats need five levels.</summary>
    private const int MostLevels = 20;

    // For each open map, whether a key comes next; null for a list.
    private readonly Stack<bool?> _open = new();
    private readonly HashSet<AnchorName> _collections = [];
    private readonly HashSet<AnchorName> _values = [];

    /// <summary>How many keys, values, lists and maps were checked.</summary>
    public int Nodes { get; private set; }

    /// <exception cref="YamlException">The document is too deep, or has a list or map as a key.</exception>
    public void Check(ParsingEvent next)
    {
        if (next is MappingEnd or SequenceEnd) _open.Pop();
        if (next is not (NodeEvent or AnchorAlias)) return;
        Nodes++;
        var isCollection = next is MappingStart or SequenceStart;
        if (isCollection && next is NodeEvent { Anchor: { IsEmpty: false } anchor }) _collections.Add(anchor);
        if (_open.TryPeek(out var isKey) && isKey is not null)
        {
            // An alias may also name an anchor that follows, so it counts as a key only after its value is known.
            if (isKey.Value && (isCollection || (next is AnchorAlias alias && !IsValue(alias.Value))))
                throw new YamlException(next.Start, next.End, "a key must be one value, not a list or a map");
            _open.Push(!_open.Pop());
        }

        if (next is Scalar { Anchor: { IsEmpty: false } name }) _values.Add(name);
        if (isCollection) _open.Push(next is MappingStart ? true : null);
        if (_open.Count > MostLevels) throw new YamlException("lists are nested too deeply");
    }

    private bool IsValue(AnchorName anchor) => _values.Contains(anchor) && !_collections.Contains(anchor);
}
