using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace RocketAspire.Client.Payloads;

/// <summary>Finds the losses of a payload's type and of all types that it declares. Searches once for each type.</summary>
internal static class DeclaredLosses
{
    private static readonly ConditionalWeakTable<JsonTypeInfo, List<PayloadLoss>?> OfWriters = [];
    private static readonly ConditionalWeakTable<JsonTypeInfo, ReadLosses?> OfReaders = [];

    /// <summary>Null: writing loses nothing.</summary>
    public static List<PayloadLoss>? WhenWriting(JsonTypeInfo payload) =>
        OfWriters.GetValue(payload, static info => Search(info, isRead: false));

    /// <summary>Null: reading loses nothing.</summary>
    public static List<PayloadLoss>? WhenReading(JsonTypeInfo payload, ReadOnlyMemory<byte> body) =>
        OfReaders.GetValue(payload, static info => Search(info, isRead: true) is { } possible ? new(info, possible) : null)?.After(body);

    private static List<PayloadLoss>? Search(JsonTypeInfo payload, bool isRead)
    {
        List<PayloadLoss> losses = [];
        HashSet<Type> seen = [payload.Type];
        Queue<JsonTypeInfo> open = new([payload]);
        while (open.Count > 0)
        {
            var info = open.Dequeue();
            if (LostFields.Of(info) is { } lost) losses.Add(lost);
            if (isRead && UnreadProperties.Of(info) is { } unread) losses.Add(unread);
            foreach (var part in PartsOf(info, isRead))
            {
                var isNew = seen.Add(part);
                if (isNew && Describe(part, info.Options) is { } described) open.Enqueue(described);
            }
        }

        return losses.Count == 0 ? null : losses;
    }

    private static IEnumerable<Type> PartsOf(JsonTypeInfo info, bool isRead)
    {
        if (Nullable.GetUnderlyingType(info.Type) is { } value) return [value];
        if (info.Kind == JsonTypeInfoKind.None) return [];
        var derived = info.PolymorphismOptions?.DerivedTypes.Select(static one => one.DerivedType) ?? [];
        if (info.Kind != JsonTypeInfoKind.Object) return derived.Concat(ElementsOf(info.Type));
        var members = info.Properties.Where(static member => member is { Get: not null, CustomConverter: null });
        if (isRead) members = members.Where(member => !UnreadProperties.IsComputed(member, info));
        return derived.Concat(members.Select(static member => member.PropertyType));
    }

    /// <summary>JsonTypeInfo tells the type of elements only from .NET 9 on.</summary>
    private static Type[] ElementsOf(Type? collection) =>
        collection is null ? []
        : collection.IsArray ? [collection.GetElementType()!]
        : collection.BaseType is { IsGenericType: true } || !collection.IsGenericType ? ElementsOf(collection.BaseType)
        : collection.GenericTypeArguments;

    private static JsonTypeInfo? Describe(Type type, JsonSerializerOptions options)
    {
        try
        {
            return options.TryGetTypeInfo(type, out var info) ? info : null;
        }
        catch (Exception e) when (e is InvalidOperationException or NotSupportedException or ArgumentException)
        {
            // The search must not stop a payload that works without this type.
            return null;
        }
    }
}
