using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace RocketAspire.Client.Payloads;

/// <summary>
/// Notes lost fields while a payload is written. Unlike <see cref="DeclaredLosses"/>, it sees what a member of the type <c>object</c> or
/// of a base type really holds. It doesn't suit generated contexts, whose fast writers stop working when a callback is added.
/// </summary>
internal static class WrittenLosses
{
    [ThreadStatic]
    private static List<PayloadLoss>? _noted;

    /// <summary>The modifier for the options that <see cref="Write"/> uses.</summary>
    public static void Watch(JsonTypeInfo info)
    {
        if (!LostFields.HasMembers(info)) return;
        var own = LostFields.Of(info);
        if (own is null && info.Type.IsSealed) return;
        var derived = new ConcurrentDictionary<Type, LostFields?>();
        info.OnSerializing += value =>
        {
            Note(own);
            if (value.GetType() != info.Type) Note(derived.GetOrAdd(value.GetType(), LostFields.OfDerived, info));
        };
    }

    public static (byte[] Body, List<PayloadLoss>? Losses) Write<T>(T payload, JsonTypeInfo info)
    {
        // A converter can serialize another payload meanwhile.
        var outer = _noted;
        _noted = null;
        try
        {
            var body = Serialize(payload, info);
            return (body, _noted);
        }
        finally
        {
            _noted = outer;
        }
    }

    /// <summary>Doesn't box a value of the described type.</summary>
    public static byte[] Serialize<T>(T payload, JsonTypeInfo info) => info is JsonTypeInfo<T> exact
        ? JsonSerializer.SerializeToUtf8Bytes(payload, exact)
        : JsonSerializer.SerializeToUtf8Bytes(payload, info);

    private static void Note(LostFields? lost)
    {
        if (lost is null) return;
        _noted ??= [];
        if (!_noted.Contains(lost)) _noted.Add(lost);
    }
}
