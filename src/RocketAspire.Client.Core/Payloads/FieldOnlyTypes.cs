using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace RocketAspire.Client.Payloads;

/// <summary>
/// Adds the public fields to the JSON of tuples and other types that System.Text.Json would write as <c>{}</c>. The option IncludeFields
/// can't do this, because it also changes the JSON of types with properties, on which consumers rely.
/// </summary>
[RequiresUnreferencedCode("Reads the fields and constructors of payloads.")]
[RequiresDynamicCode("Creates converters for the types of fields.")]
internal sealed class FieldOnlyTypes
{
    private const BindingFlags Hidden = BindingFlags.Instance | BindingFlags.NonPublic;

    private readonly DefaultJsonTypeInfoResolver _plain = new();
    private readonly JsonSerializerOptions _withoutFields;
    private readonly JsonSerializerOptions _withFields;

    private FieldOnlyTypes(JsonSerializerOptions options)
    {
        _withoutFields = new(options) { TypeInfoResolver = _plain };
        _withFields = new(_withoutFields) { IncludeFields = true };
        _withoutFields.MakeReadOnly();
        _withFields.MakeReadOnly();
    }

    public static IJsonTypeInfoResolver ResolverFor(JsonSerializerOptions options) =>
        new DefaultJsonTypeInfoResolver { Modifiers = { new FieldOnlyTypes(options).AddFields } };

    private void AddFields(JsonTypeInfo info)
    {
        if (!LostFields.HasMembers(info) || info.Properties.Any(static member => member.Get is not null)) return;
        // The only field of such a type is its first element.
        if (info.Type.IsDefined(typeof(InlineArrayAttribute), inherit: false)) return;
        var fields = FieldsOf(info.Type);
        if (fields.Count == 0) return;
        foreach (var field in fields) Add(info, field);
        if (info.CreateObject is null && NeedsNoConstructor(info.Type) && !HasMatchingConstructor(info))
            info.CreateObject = () => RuntimeHelpers.GetUninitializedObject(info.Type);
    }

    /// <summary>The fields that JSON can hold, with the effects of their attributes.</summary>
    private List<JsonPropertyInfo> FieldsOf(Type type)
    {
        try
        {
            return [.. _plain.GetTypeInfo(type, _withFields).Properties.Where(IsUsableField)];
        }
        catch (InvalidOperationException)
        {
            // Two names differ only in case, or a field is a pointer.
            return [];
        }
    }

    private bool IsUsableField(JsonPropertyInfo member)
    {
        if (member is not { Get: not null, AttributeProvider: FieldInfo field }) return false;
        if (field.IsDefined(typeof(FixedBufferAttribute))) return false;
        if (member.CustomConverter is null && IsUnsupported(field.FieldType)) return false;
        try
        {
            _withoutFields.GetTypeInfo(field.FieldType);
            return true;
        }
        catch (Exception e) when (e is InvalidOperationException or NotSupportedException)
        {
            // The field's type is invalid for JSON. With that field, even the body {} would be unreadable.
            return false;
        }
    }

    private static bool IsUnsupported(Type type) =>
        type == typeof(nint) || type == typeof(nuint) || type.IsAssignableTo(typeof(Delegate)) || type.IsAssignableTo(typeof(MemberInfo))
        || (type.IsArray && type.GetArrayRank() > 1);

    /// <summary>No field is required, because stored bodies of the type can be <c>{}</c>.</summary>
    private static void Add(JsonTypeInfo info, JsonPropertyInfo source)
    {
        var namesake = info.Properties.FirstOrDefault(other => other.Name.Equals(source.Name, StringComparison.OrdinalIgnoreCase));
        if (namesake?.Set is not null) return;
        if (namesake is not null) info.Properties.Remove(namesake);
        var field = (FieldInfo)source.AttributeProvider!;
        var member = info.CreateJsonPropertyInfo(source.PropertyType, source.Name);
        member.AttributeProvider = field;
        member.Get = source.Get;
        member.Set = field.IsInitOnly ? field.SetValue : source.Set;
        member.ShouldSerialize = source.ShouldSerialize;
        member.CustomConverter = source.CustomConverter;
        member.NumberHandling = source.NumberHandling;
        member.IsExtensionData = source.IsExtensionData;
        member.Order = source.Order;
        info.Properties.Add(member);
    }

    /// <summary>Whether public fields hold the whole state of an object.</summary>
    private static bool NeedsNoConstructor(Type type)
    {
        for (var part = type; part is not null; part = part.BaseType)
        {
            if (part.GetFields(Hidden).Length > 0) return false;
        }

        return !type.IsAbstract;
    }

    /// <summary>Whether System.Text.Json selects a constructor, and finds a member for each of its parameters.</summary>
    private static bool HasMatchingConstructor(JsonTypeInfo info)
    {
        var marked = info.Type.GetConstructors(Hidden | BindingFlags.Public)
            .FirstOrDefault(static one => one.IsDefined(typeof(JsonConstructorAttribute)));
        var selected = marked ?? (info.Type.GetConstructors() is [var only] ? only : null);
        return selected is not null && selected.GetParameters().All(parameter => info.Properties.Any(member =>
            member.PropertyType == parameter.ParameterType && member.Name.Equals(parameter.Name, StringComparison.OrdinalIgnoreCase)));
    }
}
