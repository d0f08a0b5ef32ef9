using System.Drawing;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;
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

    /// <summary>Only a value fails, because the type may belong to a computed member, or to one with a converter.</summary>
    public static void Watch(JsonTypeInfo info)
    {
        if ((ProblemOfCollection(info) ?? ProblemOfObject(info)) is not { } problem) return;
#if !NET9_0_OR_GREATER
        // .NET 8 has no callbacks for collections.
        if (info.Kind != JsonTypeInfoKind.Object) throw new InvalidOperationException(problem);
#endif
        info.OnSerializing = _ => DerivedValues.Report(problem);
        info.OnDeserialized = _ => throw new InvalidOperationException(problem);
    }

    /// <summary>Null unless the collection is a stack, or has data beside its elements, as a page has its total.</summary>
    public static string? ProblemOfCollection(JsonTypeInfo info)
    {
        if (info.Kind is not (JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary)) return null;
        var name = PayloadMembers.NameOf(info.Type);
        if (StoredValues.IsStack(info.Type)) return $"reading would reverse a {name}: use a list";
        var isIterator = info.Type.IsDefined(typeof(CompilerGeneratedAttribute));
        if (isIterator || PayloadMembers.Of(info.Type).FirstOrDefault(IsBesideElements) is not { } lost) return null;
        return $"JSON holds only the elements of {name}, and would lose {lost.Name}: use a class that has the elements as a member, or "
            + $"mark {lost.Name} with [JsonIgnore]";
    }

    /// <summary>Null unless the value has only private fields, or its public properties only describe it.</summary>
    private static string? ProblemOfObject(JsonTypeInfo info)
    {
        if (!PayloadMembers.HasMembers(info)) return null;
        var hasOnlyPrivateData = info is { Properties.Count: 0, Type.IsAbstract: false } && PayloadMembers.FieldsOf(info.Type).Any();
        if (!hasOnlyPrivateData && !OnlyDescribed.Contains(info.Type)) return null;
        return $"JSON would lose the value of a {PayloadMembers.NameOf(info.Type)}: use a type with public members, or add a "
            + "[JsonConverter]";
    }

    private static bool IsBesideElements(MemberInfo member)
    {
        var type = member is PropertyInfo property && StoredValues.IsAutomatic(property) ? property.PropertyType
            : (member as FieldInfo)?.FieldType;
        return type is not null && !StoredValues.IsCollection(type) && !PayloadMembers.IsOfPlatform(member.DeclaringType!)
            && !OfEachCollection.Contains(member.Name) && !PayloadMembers.IsIgnored(member);
    }
}
