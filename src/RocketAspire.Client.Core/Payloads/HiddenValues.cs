using System.Collections;
using System.Drawing;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace RocketAspire.Client.Payloads;

/// <summary>Refuses data that a type keeps where JSON doesn't reach it.</summary>
internal static class HiddenValues
{
    private static readonly Type[] OnlyDescribed = [typeof(BigInteger), typeof(StringBuilder), typeof(Color)];

    // What a collection tells about its own elements.
    private static readonly string[] OfEachCollection = ["Count", "Length", "Capacity", "Comparer", "IsReadOnly", "IsFixedSize",
        "IsSynchronized", "SyncRoot"];

    /// <summary>
    /// Checks, after reading, each property such as <c>Amount => _cents / 100m</c>: it looks computed, but no member restores its field.
    /// </summary>
    public static void Compare(JsonTypeInfo info)
    {
        if (info.Options.IgnoreReadOnlyProperties) return;
        var restored = info.Properties.Where(member => member.Set is not null || PayloadConstructors.IsArgument(member, info))
            .Select(member => (Member: member, Field: FieldOf(PayloadMembers.Behind(member, info)))).ToList();
        foreach (var member in info.Properties.Where(member => !PayloadConstructors.IsArgument(member, info)))
        {
            if (member.Get is null || PayloadMembers.Behind(member, info) is not PropertyInfo { SetMethod: null } property) continue;
            var isSettled = PayloadMembers.IsIgnored(property) || IsReturnedAsStored(property)
                || PayloadContracts.ProblemOf(member) is not null;
            if (isSettled || !IsComparable(property.PropertyType)) continue;
            var others = restored.Where(one => one.Member != member).Select(static one => one.Field).OfType<FieldInfo>();
            if (StoredValues.FieldsReadBy(property).Except(others).Any(static field => !field.IsPublic))
                Compare(member, $"{PayloadMembers.NameOf(info.Type)}.{property.Name}", info);
        }
    }

    /// <summary>Refuses a value that has only private fields, or whose public properties only describe it.</summary>
    public static void RefuseOpaque(JsonTypeInfo info)
    {
        var hasOnlyPrivateData = info is { Properties.Count: 0, Type.IsAbstract: false } && PayloadMembers.FieldsOf(info.Type).Any();
        if (!hasOnlyPrivateData && !OnlyDescribed.Contains(info.Type)) return;
        info.OnSerializing = info.OnDeserializing = _ => throw new InvalidOperationException(
            $"JSON would lose the value of a {PayloadMembers.NameOf(info.Type)}: use a type with public members, or add a [JsonConverter]");
    }

    /// <exception cref="InvalidOperationException">The collection has data beside its elements, as a page has its total.</exception>
    public static void RefuseMembersOfCollection(JsonTypeInfo info)
    {
        if (info.Kind is not (JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary)) return;
        if (PayloadMembers.Of(info.Type).FirstOrDefault(IsBesideElements) is not { } lost) return;
        throw new InvalidOperationException(
            $"JSON holds only the elements of {PayloadMembers.NameOf(info.Type)}, and would lose {lost.Name}: use a class that has the "
            + $"elements as a member, or mark {lost.Name} with [JsonIgnore]");
    }

    private static void Compare(JsonPropertyInfo member, string name, JsonTypeInfo info)
    {
        ConditionalWeakTable<object, object?> inBodies = [];
        member.Set += inBodies.AddOrUpdate;
        info.OnDeserialized += owner =>
        {
            if (!inBodies.TryGetValue(owner, out var sent) || sent is null || HasArrived(sent, member.Get!(owner))) return;
            throw new JsonException(
                $"reading can't set {name}, so its value would be lost: give it an init accessor or a parameter in a [JsonConstructor], "
                + "or mark it with [JsonIgnore]");
        };
    }

    private static bool HasArrived(object sent, object? arrived) => sent is IEnumerable items and not string
        ? (arrived as IEnumerable)?.Cast<object>().Count() == items.Cast<object>().Count()
        : sent.Equals(arrived);

    private static bool IsComparable(Type declared)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        var isNumberOrTime = type.IsValueType && IsOfPlatform(type) && type.IsAssignableTo(typeof(IFormattable));
        return type.IsPrimitive || type.IsEnum || isNumberOrTime || type.IsAssignableTo(typeof(IEnumerable));
    }

    private static bool IsReturnedAsStored(PropertyInfo property) =>
        StoredValues.IsAutomatic(property) || StoredValues.ReturnedField(property) is not null;

    private static FieldInfo? FieldOf(MemberInfo? member) =>
        member is PropertyInfo property ? StoredValues.FieldOf(property) : member as FieldInfo;

    private static bool IsBesideElements(MemberInfo member)
    {
        var type = member is PropertyInfo property && StoredValues.IsAutomatic(property) ? property.PropertyType
            : (member as FieldInfo)?.FieldType;
        return type is not null && !StoredValues.IsCollection(type) && !IsOfPlatform(member.DeclaringType!)
            && !OfEachCollection.Contains(member.Name) && !PayloadMembers.IsIgnored(member);
    }

    private static bool IsOfPlatform(Type type) => type.Namespace?.Split('.')[0] is "System" or "Microsoft";
}
