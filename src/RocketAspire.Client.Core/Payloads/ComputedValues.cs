using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace RocketAspire.Client.Payloads;

/// <summary>
/// Checks, after reading, each property such as <c>Amount => _cents / 100m</c>: it looks computed, but no member restores its field.
/// </summary>
internal static class ComputedValues
{
    public static void Watch(JsonTypeInfo info)
    {
        if (info.Options.IgnoreReadOnlyProperties) return;
        var restored = info.Properties.Where(member => member.Set is not null || PayloadConstructors.IsArgument(member, info)).ToList();
        var ignored = PayloadMembers.Of(info.Type).OfType<PropertyInfo>().Where(PayloadMembers.IsIgnored)
            .Select(StoredValues.FieldOf).OfType<FieldInfo>();
        foreach (var member in info.Properties)
        {
            if (ComputedPropertyOf(member, info) is not { } property) continue;
            var restoredByOthers = StoredValues.FieldsOf(restored.Where(other => other != member), info);
            var hidden = GetterCode.FieldsReadBy(property).Where(static field => !field.IsPublic)
                .Except(restoredByOthers).Except(ignored).ToList();
            if (hidden.Count > 0) CompareAfterReading(member, property, hidden, info);
        }
    }

    /// <summary>Null: the value is stored, ignored or refused, or two of its kind can't be compared.</summary>
    private static PropertyInfo? ComputedPropertyOf(JsonPropertyInfo member, JsonTypeInfo info)
    {
        if (member.Get is null || PayloadConstructors.IsArgument(member, info)) return null;
        if (PayloadMembers.Behind(member, info) is not PropertyInfo { SetMethod: null } property) return null;
        var isStored = StoredValues.IsAutomatic(property) || StoredValues.ReturnedField(property) is not null;
        var isRefused = PayloadContracts.ProblemOf(member) is not null;
        if (isStored || isRefused || PayloadMembers.IsIgnored(property)) return null;
        return IsScalar(property.PropertyType) || StoredValues.IsCollection(property.PropertyType) ? property : null;
    }

    private static void CompareAfterReading(JsonPropertyInfo member, PropertyInfo property, List<FieldInfo> hidden, JsonTypeInfo info)
    {
        ConditionalWeakTable<object, object?> inBodies = [];
        member.Set += inBodies.AddOrUpdate;
        info.OnDeserialized += owner =>
        {
            if (!inBodies.TryGetValue(owner, out var sent) || sent is null || !IsChanged(sent, member, owner)) return;
            if (AreConstant(hidden, owner, info)) return;
            throw new JsonException(
                $"reading can't set {PayloadMembers.NameOf(info.Type)}.{property.Name}, so its value would be lost: give it an init "
                + "accessor or a parameter in a [JsonConstructor], or mark it with [JsonIgnore]");
        };
    }

    private static bool IsChanged(object sent, JsonPropertyInfo member, object owner)
    {
        try
        {
            var arrived = member.Get!(owner);
            return sent is IEnumerable items and not string ? !HasSameItems(items, arrived as IEnumerable) : !sent.Equals(arrived);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The getter needs a service that only the sender had. It throws in the handler too, so it returns no wrong value.
            return false;
        }
    }

    /// <summary>Each object has the same values, such as a lifetime or a clock, so the getter depends on the time or the machine.</summary>
    private static bool AreConstant(List<FieldInfo> fields, object owner, JsonTypeInfo info) =>
        fields.TrueForAll(MayBeConstant)
        && PayloadConstructors.TwinOf(owner, info) is { } twin
        && fields.TrueForAll(field => Equals(field.GetValue(owner), field.GetValue(twin)));

    /// <summary>A number, date or text may come from the clock or the machine, which the twin shares and the sender doesn't.</summary>
    private static bool MayBeConstant(FieldInfo field)
    {
        var isSetOnlyByConstructor = field.IsInitOnly && !field.IsDefined(typeof(CompilerGeneratedAttribute));
        var isService = !field.FieldType.IsValueType && field.FieldType != typeof(string);
        return isSetOnlyByConstructor && (isService || field.FieldType == typeof(TimeSpan));
    }

    /// <summary>The order of a set differs between processes, and only scalars have a dependable <c>Equals</c>.</summary>
    private static bool HasSameItems(IEnumerable sent, IEnumerable? arrived)
    {
        var sentItems = sent.Cast<object?>().ToList();
        var arrivedItems = arrived?.Cast<object?>().ToList();
        if (arrivedItems?.Count != sentItems.Count) return false;
        return !sentItems.Where(static item => item is not null && IsScalar(item.GetType())).Except(arrivedItems).Any();
    }

    private static bool IsScalar(Type declared)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        var isNumberOrTime = type.IsValueType && PayloadMembers.IsOfPlatform(type) && type.IsAssignableTo(typeof(IFormattable));
        return type.IsPrimitive || type.IsEnum || isNumberOrTime || type == typeof(string);
    }
}
