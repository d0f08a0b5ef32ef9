using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Logging;

namespace RocketAspire.Client.Payloads;

/// <param name="MayBeConstant">It has no setter at all, so the reader's constructor may give it the sender's value.</param>
internal sealed record UnreadProperty(string Name, string JsonName, bool MayBeConstant);

/// <summary>The properties of one type that its JSON contains and that reading skips, such as those with a private setter.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "A trimmed property only goes without a warning.")]
internal sealed record UnreadProperties(Type Type, IReadOnlyList<UnreadProperty> Properties) : PayloadLoss(Type)
{
    /// <summary>Null: reading sets each property that stores a value.</summary>
    public static UnreadProperties? Of(JsonTypeInfo info)
    {
        if (!LostFields.HasMembers(info) || info.Type.IsAbstract || info.Options.IgnoreReadOnlyProperties) return null;
        try
        {
            var unread = info.Type.GetProperties(BindingFlags.Instance | BindingFlags.Public)
                .Where(property => StoresValue(property) && !IsIgnored(property) && IsSkipped(property, info))
                .Select(property => new UnreadProperty(property.Name, MemberOf(property, info)!.Name, property.SetMethod is null))
                .ToList();
            return unread.Count == 0 ? null : new(info.Type, unread);
        }
        catch (Exception e) when (e is TypeLoadException or IOException)
        {
            // An attribute or a parameter needs an assembly that is missing. The payload works without it.
            return null;
        }
    }

    /// <summary>Whether the receiver computes the member, so that nothing inside its type can be lost.</summary>
    public static bool IsComputed(JsonPropertyInfo member, JsonTypeInfo info) =>
        member is { Set: null, AttributeProvider: PropertyInfo property }
        && !StoresValue(property) && !IsPopulated(member, info) && !IsParameter(property, info);

    public override void Warn(ILogger logger) =>
        Log.PayloadPropertiesUnread(logger, NameOf(Type), string.Join(", ", Properties.Select(static one => one.Name)));

    /// <summary>False for a property that computes its value from other members.</summary>
    private static bool StoresValue(PropertyInfo property) =>
        property.SetMethod is not null || property.GetMethod?.IsDefined(typeof(CompilerGeneratedAttribute)) == true || HasField(property);

    /// <summary>Finds the field in <c>IReadOnlyList&lt;Line&gt; Lines => _lines</c> by its name.</summary>
    private static bool HasField(PropertyInfo property) =>
        property.DeclaringType!.GetFields(BindingFlags.Instance | BindingFlags.NonPublic)
            .Any(field => field.Name.TrimStart('_').Equals(property.Name, StringComparison.OrdinalIgnoreCase));

    private static bool IsSkipped(PropertyInfo property, JsonTypeInfo info) =>
        MemberOf(property, info) is { Get: not null, Set: null } member && !IsPopulated(member, info) && !IsParameter(property, info);

    private static JsonPropertyInfo? MemberOf(PropertyInfo property, JsonTypeInfo info) =>
        info.Properties.FirstOrDefault(one => Describes(one, property));

    /// <summary>On .NET 8, a generated context tells only a member's name in JSON.</summary>
    private static bool Describes(JsonPropertyInfo member, PropertyInfo property) =>
        property.Name.Equals((member.AttributeProvider as MemberInfo)?.Name ?? member.Name, StringComparison.OrdinalIgnoreCase);

    private static bool IsPopulated(JsonPropertyInfo member, JsonTypeInfo info)
    {
        var handling = member.ObjectCreationHandling ?? info.PreferredPropertyObjectCreationHandling
            ?? info.Options.PreferredObjectCreationHandling;
        var canBeFilled = member.PropertyType is { IsValueType: false, IsArray: false } && member.PropertyType != typeof(string);
        return handling == JsonObjectCreationHandling.Populate && canBeFilled;
    }

    /// <summary>System.Text.Json has no factory for a type that it creates with a constructor's parameters.</summary>
    private static bool IsParameter(PropertyInfo property, JsonTypeInfo info)
    {
        if (info.CreateObject is not null) return false;
        var constructors = info.Type.GetConstructors(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic);
        // A native program may have no description of a class's constructors.
        if (constructors.Length == 0) return !info.Type.IsValueType;
        return constructors.SelectMany(static constructor => constructor.GetParameters())
            .Any(parameter => property.Name.Equals(parameter.Name, StringComparison.OrdinalIgnoreCase));
    }
}
