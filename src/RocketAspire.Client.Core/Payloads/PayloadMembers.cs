using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace RocketAspire.Client.Payloads;

[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "A trimmed member counts as computed.")]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "A trimmed member counts as computed.")]
internal static class PayloadMembers
{
    public const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>False for collections, types with a converter and nullable values, which have no members of their own.</summary>
    public static bool HasMembers(JsonTypeInfo info) =>
        info.Kind == JsonTypeInfoKind.Object && Nullable.GetUnderlyingType(info.Type) is null;

    /// <summary>The public properties and fields, as their declaring types see them: a derived type hides private setters.</summary>
    public static IEnumerable<MemberInfo> Of(Type type) =>
        (type.IsInterface ? type.GetInterfaces().Prepend(type) : WithBases(type))
        .SelectMany(static part => part.GetMembers(Declared & ~BindingFlags.NonPublic))
        .Where(static member => member is FieldInfo || (member is PropertyInfo property && property.GetIndexParameters() is []));

    /// <summary>Null: the application has made up the member. On .NET 8, a generated context tells only its name in JSON.</summary>
    public static MemberInfo? Behind(JsonPropertyInfo member, JsonTypeInfo info) =>
        member.AttributeProvider as MemberInfo ?? Of(info.Type).FirstOrDefault(one => JsonNameOf(one, info) == member.Name);

    public static IEnumerable<Type> WithBases(Type type)
    {
        for (var part = type; part is not null; part = part.BaseType) yield return part;
    }

    public static IEnumerable<FieldInfo> FieldsOf(Type type) => WithBases(type).SelectMany(static part => part.GetFields(Declared));

    /// <summary>A generated proxy, such as EF Core's, adds only its machinery to its base class.</summary>
    public static Type WithoutProxy(Type type) => WithBases(type).First(static part => !part.Assembly.IsDynamic);

    public static bool IsIgnored(MemberInfo member) => member.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition
        is not (null or JsonIgnoreCondition.Never or JsonIgnoreCondition.WhenWritingDefault or JsonIgnoreCondition.WhenWritingNull);

    public static bool IsOfPlatform(Type type) => type.Namespace?.Split('.')[0] is "System" or "Microsoft";

    public static string NameOf(Type type) => type.GenericTypeArguments is { Length: > 0 } arguments
        ? $"{type.Name.Split('`')[0]}<{string.Join(", ", arguments.Select(NameOf))}>"
        : type.Name;

    private static string JsonNameOf(MemberInfo member, JsonTypeInfo info) =>
        member.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name
        ?? info.Options.PropertyNamingPolicy?.ConvertName(member.Name)
        ?? member.Name;
}
