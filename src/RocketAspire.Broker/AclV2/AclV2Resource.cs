using RocketAspire.Protocol.Messages;

namespace RocketAspire.Broker.AclV2;

internal enum AclV2ResourceType : byte
{
    Any,
    Cluster,
    Namespace,
    Topic,
    Group,
}

internal enum AclV2Pattern : byte
{
    Any,
    Prefixed,
    Literal,
}

/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/auth/src/main/java/org/apache/rocketmq/auth/authorization/model/Resource.java
/// </remarks>
internal readonly record struct AclV2Resource(AclV2ResourceType Type, AclV2Pattern Pattern, string Name)
{
    public static AclV2Resource Cluster(string name) => new(AclV2ResourceType.Cluster, AclV2Pattern.Literal, name);

    public static AclV2Resource Topic(string name) => new(AclV2ResourceType.Topic, AclV2Pattern.Literal, name);

    /// <param name="name">A group's, or that of its retry topic.</param>
    public static AclV2Resource Group(string name) =>
        new(
            AclV2ResourceType.Group,
            AclV2Pattern.Literal,
            name.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal) ? name[TopicNames.RetryPrefix.Length..] : name
        );

    /// <summary>
    /// The most exact of the policies that match is asked: a name, then the longest prefix, then all of a type, then everything.
    /// </summary>
    public int Exactness => (Type, Pattern) switch
    {
        (AclV2ResourceType.Any, _) => 0,
        (_, AclV2Pattern.Any) => 1,
        (_, AclV2Pattern.Prefixed) => 2 + Name.Length,
        _ => int.MaxValue,
    };

    /// <summary>Reads <c>*</c>, <c>Topic:*</c>, <c>Topic:prefix*</c> and <c>Topic:name</c>; null when it is none of them.</summary>
    public static AclV2Resource? Parse(string? key)
    {
        if (string.IsNullOrWhiteSpace(key)) return null;
        if (key == "*") return new(AclV2ResourceType.Any, AclV2Pattern.Any, "");
        var colon = key.IndexOf(':');
        var type = colon < 0 ? key : key[..colon];
        if (!char.IsAsciiLetter(type.FirstOrDefault()) || !Enum.TryParse<AclV2ResourceType>(type, ignoreCase: true, out var known))
            return null;
        var name = colon < 0 ? "" : key[(colon + 1)..];
        if (name == "*") return new(known, AclV2Pattern.Any, "");
        return name.EndsWith('*') ? new(known, AclV2Pattern.Prefixed, name[..name.IndexOf('*')]) : new(known, AclV2Pattern.Literal, name);
    }

    public bool Matches(AclV2Resource asked) =>
        Type == AclV2ResourceType.Any
        || (Type == asked.Type && Pattern switch
        {
            AclV2Pattern.Any => true,
            AclV2Pattern.Prefixed => asked.Name.StartsWith(Name, StringComparison.Ordinal),
            _ => asked.Name == Name,
        });

    public override string ToString() => Type == AclV2ResourceType.Any ? "*" : Pattern switch
    {
        AclV2Pattern.Any => $"{Type}:*",
        AclV2Pattern.Prefixed => $"{Type}:{Name}*",
        _ => $"{Type}:{Name}",
    };
}
