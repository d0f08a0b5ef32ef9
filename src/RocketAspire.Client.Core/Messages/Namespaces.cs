using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Messages;

/// <summary>
/// Adds and removes namespaces in the format of 4.x: <c>NAMESPACE%name</c>, after <c>%RETRY%</c> or <c>%DLQ%</c>. System topics have no
/// namespace.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/NamespaceUtil.java
/// </remarks>
internal static class Namespaces
{
    /// <summary>Begins the namespaces of managed instances.</summary>
    public const string InstancePrefix = "MQ_INST_";

    private const char Separator = '%';

    /// <summary>
    /// Returns the namespace that the address of a managed instance begins with: <c>MQ_INST_1_a</c> for
    /// <c>MQ_INST_1_a.example.com:8080</c>. Null for other addresses.
    /// </summary>
    public static string? OfInstance(string address)
    {
        var dot = address.IndexOf('.', StringComparison.Ordinal);
        if (dot < 0 || !address.StartsWith(InstancePrefix, StringComparison.Ordinal)) return null;
        var id = address[InstancePrefix.Length..dot];
        return id.Trim('_').Contains('_', StringComparison.Ordinal) && id.All(static c => char.IsAsciiLetterOrDigit(c) || c == '_')
            ? address[..dot]
            : null;
    }

    /// <summary>Adds the namespace, unless the name already contains it.</summary>
    public static string Wrap(string? ns, string name)
    {
        if (string.IsNullOrEmpty(ns) || TopicNames.IsSystem(name)) return name;
        var (prefix, bare) = Split(name);
        return bare.StartsWith(ns + Separator, StringComparison.Ordinal) ? name : $"{prefix}{ns}{Separator}{bare}";
    }

    public static string Unwrap(string? ns, string name)
    {
        if (string.IsNullOrEmpty(ns)) return name;
        var (prefix, bare) = Split(name);
        return bare.StartsWith(ns + Separator, StringComparison.Ordinal) ? string.Concat(prefix, bare.AsSpan(ns.Length + 1)) : name;
    }

    private static (string Prefix, string Bare) Split(string name) =>
        name.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal) ? (TopicNames.RetryPrefix, name[TopicNames.RetryPrefix.Length..])
        : name.StartsWith(TopicNames.DlqPrefix, StringComparison.Ordinal) ? (TopicNames.DlqPrefix, name[TopicNames.DlqPrefix.Length..])
        : ("", name);
}
