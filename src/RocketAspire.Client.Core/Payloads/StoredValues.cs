using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace RocketAspire.Client.Payloads;

/// <summary>Finds where a member without a public setter keeps its value, and writes the value there.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Trimmed programs set no member by reflection.")]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Trimmed programs set no member by reflection.")]
internal static class StoredValues
{
    /// <summary>False for a property that computes its value from other members.</summary>
    public static bool IsStored(MemberInfo member) =>
        member is not PropertyInfo property || property.SetMethod is not null || IsAutomatic(property) || FieldOf(property) is not null;

    /// <summary>Null: the member's value can't be converted to the type of its field.</summary>
    public static Action<object, object?>? SetterOf(MemberInfo member)
    {
        if (member is FieldInfo own) return own.SetValue;
        var property = (PropertyInfo)member;
        if (property.SetMethod is { } setter)
            return (owner, value) => setter.Invoke(owner, BindingFlags.DoNotWrapExceptions, null, [value], null);
        if (FieldOf(property) is not { } field) return null;
        if (field.FieldType.IsAssignableFrom(property.PropertyType))
        {
            var mayCompute = !IsAutomatic(property) && (property.PropertyType.IsValueType || property.PropertyType == typeof(string));
            if (IsCollection(property.PropertyType)) return (owner, value) => SetCollection(field, owner, value);
            return mayCompute ? (owner, value) => SetUnlessComputed(property, field, owner, value) : field.SetValue;
        }

        if (IsStack(field.FieldType)) return null;
        var copy = field.FieldType.GetConstructors().FirstOrDefault(one =>
            one.GetParameters() is [var items] && items.ParameterType.IsAssignableFrom(property.PropertyType));
        return copy is null ? null : (owner, value) => SetCollection(field, owner, value is null ? null : copy.Invoke([value]));
    }

    /// <summary>The field of an automatic property, the one that the getter returns, or one with the property's name.</summary>
    public static FieldInfo? FieldOf(PropertyInfo property)
    {
        var fields = property.DeclaringType!.GetFields(PayloadMembers.Declared);
        var own = property.Name;
        string[] names = [$"<{own}>k__BackingField", $"<{own}>P", $"_{own}", $"m_{own}", own];
        var named = names.SelectMany(name => fields.Where(field => field.Name.Equals(name, StringComparison.OrdinalIgnoreCase)));
        return named.FirstOrDefault(CanHold) ?? ReturnedField(property);

        bool CanHold(FieldInfo field) =>
            field.FieldType.IsAssignableFrom(property.PropertyType)
            || (IsCollection(field.FieldType) && IsCollection(property.PropertyType));
    }

    public static IEnumerable<FieldInfo> FieldsOf(IEnumerable<JsonPropertyInfo> members, JsonTypeInfo info) => members
        .Select(member => PayloadMembers.Behind(member, info))
        .Select(static member => member is PropertyInfo property ? FieldOf(property) : member)
        .OfType<FieldInfo>();

    public static bool IsAutomatic(PropertyInfo property) => property.GetMethod?.IsDefined(typeof(CompilerGeneratedAttribute)) == true;

    public static bool IsCollection(Type type) => type != typeof(string) && type.IsAssignableTo(typeof(IEnumerable));

    /// <summary>A stack that is built from its own elements has them in the reverse order.</summary>
    public static bool IsStack(Type type) => PayloadMembers.WithBases(type).Any(static part =>
        PayloadMembers.IsOfPlatform(part) && part.Name.Contains("Stack", StringComparison.Ordinal));

    /// <summary>Recognizes <c>Items => _lines</c>, also with <c>AsReadOnly()</c>, <c>ToList()</c> or <c>ToArray()</c>.</summary>
    public static FieldInfo? ReturnedField(PropertyInfo property)
    {
        // ECMA-335, partition III: ldarg.0, ldfld TOKEN, an optional call or callvirt TOKEN, ret.
        var code = GetterCode.Of(property.GetMethod);
        if (code is not [0x02, 0x7B, _, _, _, _, .. var call, 0x2A]) return null;
        var (module, arguments) = (property.Module, property.DeclaringType!.GenericTypeArguments);
        var isView = call is [0x28 or 0x6F, _, _, _, _]
            && module.ResolveMethod(BitConverter.ToInt32(call, 1), arguments, null)?.Name is "AsReadOnly" or "ToList" or "ToArray";
        var field = call is [] || isView ? module.ResolveField(BitConverter.ToInt32(code, 2), arguments, null) : null;
        return field is not null && (field.FieldType == property.PropertyType || IsCollection(field.FieldType)) ? field : null;
    }

    /// <summary>A set or dictionary keeps the comparer of its initializer.</summary>
    private static void SetCollection(FieldInfo field, object owner, object? items)
    {
        var initial = field.GetValue(owner);
        field.SetValue(owner, initial is null || items is null ? items : WithComparerOf(initial, items));
    }

    private static object WithComparerOf(object initial, object items)
    {
        var comparer = ComparerOf(initial);
        if (comparer is null || comparer.Equals(ComparerOf(items))) return items;
        var copy = initial.GetType().GetConstructor([items.GetType(), comparer.GetType()]);
        return copy?.Invoke(BindingFlags.DoNotWrapExceptions, null, [items, comparer], null) ?? items;
    }

    private static object? ComparerOf(object collection) => collection.GetType().GetProperty("Comparer")?.GetValue(collection);

    /// <summary>In <c>Price => _price / 100</c> the names match too, but the field must not get the property's value.</summary>
    private static void SetUnlessComputed(PropertyInfo property, FieldInfo field, object owner, object? value)
    {
        var before = field.GetValue(owner);
        if (before is not null && Equals(property.GetValue(owner), value)) return;
        field.SetValue(owner, value);
        if (!Equals(property.GetValue(owner), value)) field.SetValue(owner, before);
    }
}
