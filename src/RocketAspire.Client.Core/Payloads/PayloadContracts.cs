using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace RocketAspire.Client.Payloads;

/// <summary>Changes the contracts of another resolver, so that reading restores all that writing sends, or throws.</summary>
/// <param name="mayReflect">False in trimmed programs, also while they run untrimmed during development.</param>
internal sealed class PayloadContracts(IJsonTypeInfoResolver source, bool mayReflect) : IJsonTypeInfoResolver
{
    public JsonTypeInfo? GetTypeInfo(Type type, JsonSerializerOptions options)
    {
        if (Describe(type, options) is not { } info) return null;
        HiddenValues.Watch(info);
        if (!PayloadMembers.HasMembers(info)) return info;
        RefuseWriteOnly(info);
        foreach (var member in info.Properties.ToList())
        {
            var behind = PayloadMembers.Behind(member, info);
            if (behind is FieldInfo field && IsMachinery(field)) info.Properties.Remove(member);
            else if (behind is not null) Complete(member, behind, info);
        }

        if (mayReflect && !PayloadConstructors.CanCreate(info) && PayloadConstructors.FactoryOf(info) is { } factory)
            info.CreateObject = factory;
        foreach (var member in info.Properties.Where(member => PayloadConstructors.IsNeeded(member, info)))
        {
            // System.Text.Json demands a setter of a required member, although it passes the value to the constructor.
            member.Set ??= static (_, _) => { };
            member.IsRequired = true;
        }

        if (mayReflect) ComputedValues.Watch(info);
        DerivedValues.Watch(info, mayReflect);
        return info;
    }

    /// <summary>Why reading can't restore the member; null: it can.</summary>
    public static string? ProblemOf(JsonPropertyInfo member) => (member.Set?.Target as Refusal)?.Problem;

    private static bool IsMachinery(FieldInfo field) =>
        field.DeclaringType!.Assembly.IsDynamic || field.FieldType.IsAssignableTo(typeof(Delegate));

    private static bool IsPopulated(JsonPropertyInfo member, JsonTypeInfo info)
    {
        var handling = member.ObjectCreationHandling ?? info.PreferredPropertyObjectCreationHandling
            ?? info.Options.PreferredObjectCreationHandling;
        var canBeFilled = member.PropertyType is { IsValueType: false, IsArray: false } && member.PropertyType != typeof(string);
        return handling == JsonObjectCreationHandling.Populate && canBeFilled;
    }

    /// <summary>Such a context has only code with fixed names, and no members.</summary>
    private static void RefuseWriteOnly(JsonTypeInfo info)
    {
        if (info is not { OriginatingResolver: JsonSerializerContext context, Properties.Count: 0 }) return;
        if (!PayloadMembers.Of(info.Type).Any(static member => !PayloadMembers.IsIgnored(member))) return;
        throw new InvalidOperationException(
            $"{context.GetType().Name} doesn't describe the members of {PayloadMembers.NameOf(info.Type)}: remove its GenerationMode");
    }

    private JsonTypeInfo? Describe(Type type, JsonSerializerOptions options)
    {
        try
        {
            var info = source.GetTypeInfo(type, options);
            // A generated context finds colliding names only now.
            _ = info?.Properties;
            return info;
        }
        catch (InvalidOperationException e) when (PayloadMembers.Of(type).Any(static member => member is FieldInfo))
        {
            throw new InvalidOperationException($"{e.Message} Messages include each public field that has no [JsonIgnore]", e);
        }
    }

    private void Complete(JsonPropertyInfo member, MemberInfo behind, JsonTypeInfo info)
    {
        if (member.Get is null || PayloadMembers.IsIgnored(behind)) return;
        var name = $"{PayloadMembers.NameOf(info.Type)}.{behind.Name}";
        var isBuffer = behind is FieldInfo
            && (behind.IsDefined(typeof(FixedBufferAttribute)) || info.Type.IsDefined(typeof(InlineArrayAttribute)));
        if (isBuffer && member.CustomConverter is null)
            member.Get = _ => throw new InvalidOperationException($"JSON would hold only the first element of {name}: use an array");

        var isLeftOut = behind is FieldInfo ? info.Options.IgnoreReadOnlyFields : info.Options.IgnoreReadOnlyProperties;
        if (member.Set is not null || isLeftOut || IsPopulated(member, info) || !StoredValues.IsStored(behind)) return;
        if (PayloadConstructors.IsArgument(member, info) && PayloadConstructors.CanCreate(info)) return;
        var problem = $"reading can't set {name}, so its value would be lost: give it a public init accessor or a parameter in the JSON "
            + "constructor, or mark it with [JsonIgnore]";
        member.Set = (mayReflect ? StoredValues.SetterOf(behind) : null) ?? new Refusal(problem).Set;
    }

    private sealed record Refusal(string Problem)
    {
        public void Set(object owner, object? value) => throw new InvalidOperationException(Problem);
    }
}
