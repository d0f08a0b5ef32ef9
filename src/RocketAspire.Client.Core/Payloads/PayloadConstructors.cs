using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace RocketAspire.Client.Payloads;

/// <summary>Knows how reading creates an object, and which of its constructor's arguments a body must have.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "A generated context keeps the constructor that it calls.")]
[UnconditionalSuppressMessage("Trimming", "IL2072", Justification = "Trimmed programs create no object by reflection.")]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "A generated context keeps the constructor that it calls.")]
internal static class PayloadConstructors
{
    /// <summary>Whether reading can create the object. A native program may have no description of a class's constructors.</summary>
    public static bool CanCreate(JsonTypeInfo info) =>
        info.CreateObject is not null
        || (!info.Type.IsAbstract && (IsUndescribed(info) || SelectedOf(info.Type)?.GetParameters().All(one => Binds(one, info)) == true));

    public static bool IsArgument(JsonPropertyInfo member, JsonTypeInfo info) =>
        info.CreateObject is null && (IsUndescribed(info) || ParameterOf(member, info, SelectedOf(info.Type)) is not null);

    /// <summary>Whether the member is a constructor's argument of a non-nullable reference type that has no default value.</summary>
    public static bool IsNeeded(JsonPropertyInfo member, JsonTypeInfo info)
    {
        if (member.PropertyType.IsValueType || member.Get is null) return false;
#if NET9_0_OR_GREATER
        if (!System.Text.Json.JsonSerializer.IsReflectionEnabledByDefault)
            return member.AssociatedParameter is { IsNullable: false, HasDefaultValue: false, IsMemberInitializer: false };
#endif
        var constructor = info.CreateObject is null ? SelectedOf(info.Type) : PrimaryOfRecordStruct(info.Type);
        return ParameterOf(member, info, constructor) is { HasDefaultValue: false } parameter && IsNonNullable(parameter);
    }

    /// <summary>For a type that System.Text.Json can't create. Null: its constructor may set up state that no member restores.</summary>
    public static Func<object>? FactoryOf(JsonTypeInfo info)
    {
        if (info.Type.IsAbstract) return null;
        if (info.Type.GetConstructor(PayloadMembers.Declared, Type.EmptyTypes) is { } hidden)
            return () => hidden.Invoke(BindingFlags.DoNotWrapExceptions, null, [], null);
        var restored = StoredValues.FieldsOf(info.Properties.Where(static member => member.Set is not null), info);
        return PayloadMembers.FieldsOf(info.Type).Except(restored).Any() ? null : () => RuntimeHelpers.GetUninitializedObject(info.Type);
    }

    /// <summary>Calls the constructor again as reading did. Null: the sender may have called another one.</summary>
    public static object? TwinOf(object owner, JsonTypeInfo info)
    {
        var constructors = info.Type.GetConstructors(PayloadMembers.Declared).Where(static one => !IsCopying(one)).ToList();
        if (constructors is not [var only]) return null;
        var parameters = only.GetParameters();
        var isCalledByReading = parameters is [] || info.CreateObject is null;
        return isCalledByReading ? only.Invoke([.. parameters.Select(ArgumentFor)]) : null;

        object? ArgumentFor(ParameterInfo parameter) =>
            info.Properties.FirstOrDefault(member => Binds(parameter, member, info))?.Get?.Invoke(owner);
    }

    private static bool IsCopying(ConstructorInfo constructor) =>
        constructor.GetParameters() is [var only] && only.ParameterType == constructor.DeclaringType;

    private static bool IsUndescribed(JsonTypeInfo info) => info.Type.GetConstructors(PayloadMembers.Declared) is [];

    private static ConstructorInfo? SelectedOf(Type type) =>
        type.GetConstructors(PayloadMembers.Declared).FirstOrDefault(static one => one.IsDefined(typeof(JsonConstructorAttribute)))
        ?? type.GetConstructor(Type.EmptyTypes)
        ?? (type.GetConstructors() is [var only] ? only : null);

    /// <summary>System.Text.Json sets the properties of such a struct without calling its constructor.</summary>
    private static ConstructorInfo? PrimaryOfRecordStruct(Type type) =>
        type.IsValueType && type.GetMember("PrintMembers", PayloadMembers.Declared) is not [] ? SelectedOf(type) : null;

    private static bool Binds(ParameterInfo parameter, JsonTypeInfo info) => info.Properties.Any(member => Binds(parameter, member, info));

    private static bool Binds(ParameterInfo parameter, JsonPropertyInfo member, JsonTypeInfo info) =>
        (member.PropertyType == parameter.ParameterType || member.Get is null)
        && (PayloadMembers.Behind(member, info)?.Name ?? member.Name).Equals(parameter.Name, StringComparison.OrdinalIgnoreCase);

    private static ParameterInfo? ParameterOf(JsonPropertyInfo member, JsonTypeInfo info, ConstructorInfo? constructor) =>
        constructor?.GetParameters().FirstOrDefault(parameter => Binds(parameter, member, info));

    private static bool IsNonNullable(ParameterInfo parameter)
    {
        // At run time, Envelope<string> and Envelope<string?> are the same type.
        if (parameter.Member.DeclaringType is { IsGenericType: true } generic)
        {
            var definition = (ConstructorInfo)generic.GetGenericTypeDefinition().GetMemberWithSameMetadataDefinitionAs(parameter.Member);
            if (definition.GetParameters()[parameter.Position].ParameterType.IsGenericParameter) return false;
        }

        // Trimming for .NET 8 can remove the annotations, and reading them then throws.
        var isTrimmed = AppContext.TryGetSwitch("System.Reflection.NullabilityInfoContext.IsSupported", out var isKept) && !isKept;
        return !isTrimmed && new NullabilityInfoContext().Create(parameter).WriteState == NullabilityState.NotNull;
    }
}
