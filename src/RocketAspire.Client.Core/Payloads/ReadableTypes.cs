using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace RocketAspire.Client.Payloads;

internal static class ReadableTypes
{
    /// <summary>Null: the type and all types that it declares can be read.</summary>
    public static string? ProblemOf(JsonTypeInfo payload)
    {
        HashSet<Type> seen = [payload.Type];
        Queue<JsonTypeInfo> open = new([payload]);
        while (open.TryDequeue(out var info))
        {
            if (OwnProblemOf(info) is { } problem) return problem;
            foreach (var part in PartsOf(info))
            {
                var isNew = seen.Add(part);
                if (isNew && info.Options.TryGetTypeInfo(part, out var described)) open.Enqueue(described);
            }
        }

        return null;
    }

    private static string? OwnProblemOf(JsonTypeInfo info)
    {
        if (HiddenValues.ProblemOfCollection(info) is { } changed) return changed;
        var name = PayloadMembers.NameOf(info.Type);
        if (info.Kind is JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary && !CanCreateCollection(info))
            return $"reading can't create a {name}: declare the member as a list, an array or a dictionary, or mark it with [JsonIgnore]";
        if (!PayloadMembers.HasMembers(info)) return null;
        if (info.PolymorphismOptions?.DerivedTypes.FirstOrDefault(one => IsUnnamed(one, info)).DerivedType is { } unnamed)
            return $"reading can't tell a {PayloadMembers.NameOf(unnamed)} from a {name}: give its [JsonDerivedType] a type discriminator";
        if (info.Type.IsAbstract)
        {
            return info.PolymorphismOptions is not null || info.CreateObject is not null ? null
                : $"reading can't create the abstract {name}: add [JsonDerivedType] with a type discriminator for each of its types, "
                    + "or mark the member with [JsonIgnore]";
        }

        return PayloadConstructors.CanCreate(info)
            ? info.Properties.Select(PayloadContracts.ProblemOf).FirstOrDefault(static problem => problem is not null)
            : $"reading can't create a {name}: give it a public constructor without parameters, or a [JsonConstructor] whose parameters "
                + "have the names and types of its members";
    }

    private static bool IsUnnamed(JsonDerivedType derived, JsonTypeInfo info) =>
        derived.TypeDiscriminator is null && derived.DerivedType != info.Type;

    private static bool CanCreateCollection(JsonTypeInfo info)
    {
        try
        {
            JsonSerializer.Deserialize(info.Kind == JsonTypeInfoKind.Dictionary ? "{}"u8 : "[]"u8, info);
            return true;
        }
        catch (NotSupportedException)
        {
            return info.PolymorphismOptions is not null;
        }
    }

    private static IEnumerable<Type> PartsOf(JsonTypeInfo info)
    {
        if (Nullable.GetUnderlyingType(info.Type) is { } value) return [value];
        if (info.Kind == JsonTypeInfoKind.None) return [];
        var derived = info.PolymorphismOptions?.DerivedTypes.Select(static one => one.DerivedType) ?? [];
        if (info.Kind != JsonTypeInfoKind.Object) return derived.Concat(ElementsOf(info.Type).TakeLast(1));
        if (info.Type.IsAbstract) return derived;
        var read = info.Properties.Where(member => member is { Get: not null, CustomConverter: null } && IsRead(member, info));
        return derived.Concat(read.Select(static member => member.PropertyType));
    }

    /// <summary>An entity's own list of abstract events is normally empty, and a send refuses one that would lose data.</summary>
    private static bool IsRead(JsonPropertyInfo member, JsonTypeInfo info)
    {
        if (PayloadConstructors.IsArgument(member, info)) return true;
        var isOwnList = PayloadMembers.Behind(member, info) is PropertyInfo { SetMethod: null }
            && ElementsOf(member.PropertyType) is [{ IsAbstract: true }];
        return member.Set is not null && !isOwnList;
    }

    /// <summary>JsonTypeInfo tells the type of elements only from .NET 9 on.</summary>
    private static Type[] ElementsOf(Type? collection) =>
        collection is null ? []
        : collection.IsArray ? [collection.GetElementType()!]
        : collection.BaseType is { IsGenericType: true } || !collection.IsGenericType ? ElementsOf(collection.BaseType)
        : collection.GenericTypeArguments;
}
