using System.Drawing;
using System.Numerics;
using System.Reflection;
using System.Text;
using System.Text.Json.Serialization.Metadata;

namespace RocketAspire.Client.Payloads;

/// <summary>Refuses data that a type keeps where JSON doesn't reach it.</summary>
internal static class HiddenValues
{
    private static readonly Type[] OnlyDescribed = [typeof(BigInteger), typeof(StringBuilder), typeof(Color)];

    // What a collection tells about its own elements.
    private static readonly string[] OfEachCollection = ["Count", "Length", "Capacity", "Comparer", "IsReadOnly", "IsFixedSize",
        "IsSynchronized", "SyncRoot"];

    /// <summary>Refuses a value that has only private fields, or whose public properties only describe it.</summary>
    public static void RefuseOpaque(JsonTypeInfo info)
    {
        var hasOnlyPrivateData = info is { Properties.Count: 0, Type.IsAbstract: false } && PayloadMembers.FieldsOf(info.Type).Any();
        if (!hasOnlyPrivateData && !OnlyDescribed.Contains(info.Type)) return;
        info.OnSerializing = info.OnDeserializing = _ => throw new InvalidOperationException(
            $"JSON would lose the value of a {PayloadMembers.NameOf(info.Type)}: use a type with public members, or add a [JsonConverter]");
    }

    /// <exception cref="InvalidOperationException">
    /// The collection is a stack, or has data beside its elements, as a page has its total.
    /// </exception>
    public static void RefuseChangedCollection(JsonTypeInfo info)
    {
        if (info.Kind is not (JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary)) return;
        if (IsStack(info.Type))
            throw new InvalidOperationException($"reading would reverse a {PayloadMembers.NameOf(info.Type)}: use a list");
        if (PayloadMembers.Of(info.Type).FirstOrDefault(IsBesideElements) is not { } lost) return;
        throw new InvalidOperationException(
            $"JSON holds only the elements of {PayloadMembers.NameOf(info.Type)}, and would lose {lost.Name}: use a class that has the "
            + $"elements as a member, or mark {lost.Name} with [JsonIgnore]");
    }

    private static bool IsBesideElements(MemberInfo member)
    {
        var type = member is PropertyInfo property && StoredValues.IsAutomatic(property) ? property.PropertyType
            : (member as FieldInfo)?.FieldType;
        return type is not null && !StoredValues.IsCollection(type) && !PayloadMembers.IsOfPlatform(member.DeclaringType!)
            && !OfEachCollection.Contains(member.Name) && !PayloadMembers.IsIgnored(member);
    }

    private static bool IsStack(Type type) => PayloadMembers.WithBases(type).Any(static part =>
        PayloadMembers.IsOfPlatform(part) && part.Name.Contains("Stack", StringComparison.Ordinal));
}
