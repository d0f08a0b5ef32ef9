using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace RocketAspire.Client.Payloads;

/// <summary>
/// The losses of one reader. Reflection can't tell <c>{ get; } = "paid"</c> from <c>{ get; } = Guid.NewGuid()</c>, so such a property
/// counts as lost only after a body has had another value than the payload that was read from it.
/// </summary>
internal sealed class ReadLosses
{
    // A comparison costs several reads. It covers so many bodies at first, and then one in so many.
    private const int Sample = 100;

    private readonly Lock _gate = new();
    private readonly JsonTypeInfo _reader;
    private readonly List<PayloadLoss> _possible;

    // The JSON names of the properties that have been constant so far.
    private readonly HashSet<string> _constants;
    private volatile List<PayloadLoss>? _known;
    private long _reads;

    public ReadLosses(JsonTypeInfo reader, List<PayloadLoss> possible)
    {
        (_reader, _possible) = (reader, possible);
        _constants = possible.OfType<UnreadProperties>().SelectMany(static type => type.Properties)
            .Where(static one => one.MayBeConstant).Select(static one => one.JsonName).ToHashSet(StringComparer.OrdinalIgnoreCase);
        _known = Known();
    }

    /// <summary>Null: neither this body nor an earlier one has shown a loss.</summary>
    public List<PayloadLoss>? After(ReadOnlyMemory<byte> body)
    {
        var reads = Interlocked.Increment(ref _reads);
        if (reads > Sample && reads % Sample != 0) return _known;
        lock (_gate)
        {
            if (_constants.Count == 0) return _known;
            Compare(body.Span);
            _known = Known();
            return _known;
        }
    }

    private List<PayloadLoss>? Known()
    {
        var known = _possible.ConvertAll(loss =>
            loss is UnreadProperties unread ? unread with { Properties = [.. unread.Properties.Where(IsLost)] } : loss);
        known.RemoveAll(static loss => loss is UnreadProperties { Properties.Count: 0 });
        return known.Count == 0 ? null : known;
    }

    private bool IsLost(UnreadProperty property) => !property.MayBeConstant || !_constants.Contains(property.JsonName);

    private void Compare(ReadOnlySpan<byte> body)
    {
        try
        {
            // Writing runs the type's getters and callbacks, so it gets a payload of its own.
            var read = JsonSerializer.SerializeToElement(JsonSerializer.Deserialize(body, _reader), _reader);
            var tokens = new Utf8JsonReader(body, new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip });
            Compare(JsonElement.ParseValue(ref tokens), read);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // A getter or a converter that can't write must not fail the read. Nothing shows then that a property is constant.
            _constants.Clear();
        }
    }

    /// <summary>Removes each name whose value differs from the constants. Returns whether all that was sent was read.</summary>
    private bool Compare(JsonElement sent, JsonElement read) => (sent.ValueKind, read.ValueKind) switch
    {
        (JsonValueKind.Object, JsonValueKind.Object) => CompareMembers(sent, read),
        (JsonValueKind.Array, JsonValueKind.Array) =>
            sent.EnumerateArray().Zip(read.EnumerateArray(), Compare).Count(static isSame => isSame) == sent.GetArrayLength(),
        _ => sent.ToString() == read.ToString(),
    };

    private bool CompareMembers(JsonElement sent, JsonElement read)
    {
        var values = read.EnumerateObject().ToLookup(static one => one.Name, static one => one.Value, StringComparer.OrdinalIgnoreCase);
        var areSame = true;
        foreach (var member in sent.EnumerateObject())
        {
            var isSame = Compare(member.Value, values[member.Name].FirstOrDefault());
            if (!isSame) _constants.Remove(member.Name);
            areSame &= isSame;
        }

        return areSame;
    }
}
