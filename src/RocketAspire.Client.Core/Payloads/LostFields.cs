using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Logging;

namespace RocketAspire.Client.Payloads;

/// <summary>The public fields of one type that its JSON leaves out.</summary>
internal sealed record LostFields(Type Type, string Names, string Remedy) : PayloadLoss(Type)
{
    private const string Include =
        "Make them properties, mark them with [JsonInclude], or use a JsonPayloadSerializer whose options set IncludeFields";

    /// <summary>False for collections, types with a converter and nullable values, which have no members of their own.</summary>
    public static bool HasMembers(JsonTypeInfo info) =>
        info.Kind == JsonTypeInfoKind.Object && Nullable.GetUnderlyingType(info.Type) is null;

    /// <summary>Null: the type loses no field.</summary>
    public static LostFields? Of(JsonTypeInfo info) =>
        HasMembers(info) && !info.Options.IncludeFields
            ? Find(info.Type, info, static field => !field.IsDefined(typeof(JsonIncludeAttribute)), Include)
            : null;

    /// <summary>The fields that an object loses when it is written as its base type or interface. Null: none.</summary>
    public static LostFields? OfDerived(Type actual, JsonTypeInfo declared)
    {
        // A generated proxy adds only its machinery.
        if (actual.Assembly.IsDynamic && actual.BaseType is { } proxied) return OfDerived(proxied, declared);
        var remedy = $"Declare the member as {NameOf(actual)}, or add [JsonDerivedType] for it to {NameOf(declared.Type)}";
        return Find(actual, declared, field => !declared.Type.IsAssignableTo(field.DeclaringType), remedy);
    }

    public override void Warn(ILogger logger) => Log.PayloadFieldsLost(logger, NameOf(Type), Names, Remedy);

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "A trimmed field only goes without a warning.")]
    private static LostFields? Find(Type type, JsonTypeInfo info, Func<FieldInfo, bool> isLeftOut, string remedy)
    {
        var names = type.GetFields(BindingFlags.Instance | BindingFlags.Public)
            .Where(field => isLeftOut(field) && !IsIgnored(field) && !info.Properties.Any(member => Carries(member, field)))
            .Select(static field => field.Name)
            .ToList();
        return names.Count == 0 ? null : new(type, string.Join(", ", names), remedy);
    }

    /// <summary>A property with the name of a field, in any case, stands for that field.</summary>
    private static bool Carries(JsonPropertyInfo member, FieldInfo field) =>
        member.Get is not null
        && field.Name.Equals((member.AttributeProvider as MemberInfo)?.Name ?? member.Name, StringComparison.OrdinalIgnoreCase);
}
