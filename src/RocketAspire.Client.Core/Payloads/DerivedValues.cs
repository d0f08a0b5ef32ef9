using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace RocketAspire.Client.Payloads;

/// <summary>Notices an object that is written as its base type or interface, and so loses data.</summary>
internal static class DerivedValues
{
    [ThreadStatic]
    private static string? _problem;

    /// <param name="mayReflect">False: the members of a derived type may be trimmed, so each such type counts as a loss.</param>
    public static void Watch(JsonTypeInfo info, bool mayReflect)
    {
        if (info.Type.IsSealed || info.PolymorphismOptions is not null) return;
        var problems = new ConcurrentDictionary<Type, string?>();
        var find = (Type actual) => ProblemOf(PayloadMembers.WithoutProxy(actual), info, mayReflect);
        info.OnSerializing += value =>
        {
            if (value.GetType() != info.Type) _problem ??= problems.GetOrAdd(value.GetType(), find);
        };
    }

    /// <summary>Records another loss in the payload that is being written.</summary>
    public static void Report(string problem) => _problem ??= problem;

    /// <summary>A modifier that leaves out computed properties, whose values the receiver computes again.</summary>
    public static void SkipComputed(JsonTypeInfo info)
    {
        if (!PayloadMembers.HasMembers(info)) return;
        foreach (var member in info.Properties)
        {
            var isComputed = member.Set is null && !info.Type.IsAbstract && !PayloadConstructors.IsArgument(member, info)
                && PayloadMembers.Behind(member, info) is { } behind && !StoredValues.IsStored(behind);
            if (isComputed) member.Get = null;
        }
    }

    /// <returns>The JSON, and the first loss in it; null: there is none.</returns>
    public static (byte[] Body, string? Problem) Write<T>(T payload, JsonTypeInfo info)
    {
        // A converter can serialize another payload meanwhile.
        var outer = _problem;
        _problem = null;
        try
        {
            var body = info is JsonTypeInfo<T> unboxed
                ? JsonSerializer.SerializeToUtf8Bytes(payload, unboxed)
                : JsonSerializer.SerializeToUtf8Bytes(payload, info);
            return (body, _problem);
        }
        finally
        {
            _problem = outer;
        }
    }

    private static string? ProblemOf(Type actual, JsonTypeInfo declared, bool mayReflect)
    {
        // The second is the proxy of an interface.
        if (actual == declared.Type || !actual.IsAssignableTo(declared.Type)) return null;
        var written = PayloadMembers.Of(declared.Type).Select(static member => member.Name);
        var lost = PayloadMembers.Of(actual).Where(static member => StoredValues.IsStored(member) && !PayloadMembers.IsIgnored(member))
            .Select(static member => member.Name).Except(written).ToList();
        var isOnlyItsType = declared.Type.IsAbstract && declared.Properties.Count == 0;
        if (lost.Count == 0 && !isOnlyItsType && mayReflect) return null;
        var (own, other) = (PayloadMembers.NameOf(actual), PayloadMembers.NameOf(declared.Type));
        return $"the payload holds a {own} as {other}, so its JSON would lose {(lost.Count == 0 ? "its type" : string.Join(", ", lost))}: "
            + $"add [JsonDerivedType(typeof({own}), \"{own}\")] to {other}, declare the member as {own}, or mark it with [JsonIgnore]";
    }
}
