using RocketAspire.Client;
using RocketAspire.Operations;

namespace RocketAspire.Console.Cluster;

/// <summary>
/// Reads and writes policies of ACL 2.0 as lines: <c>Topic:orders*=Pub|Sub</c>, <c>Group:billing=Deny</c>, <c>Topic:a=Deny Pub
/// @10.0.0.0/8,127.0.0.1</c>.
/// </summary>
public static class PolicyLine
{
    private const string All = "All";

    /// <summary>Returns null when the line is invalid. The broker validates source addresses.</summary>
    public static PolicyEntryInfo? Parse(string line)
    {
        var equals = line.IndexOf('=');
        if (equals < 0) return null;
        var resource = line[..equals].Trim();
        if (!AccountRules.IsResource(resource)) return null;
        var rest = line[(equals + 1)..].Split('@', 2, StringSplitOptions.TrimEntries);
        string[] sources =
            rest.Length == 1 ? [] : rest[1].Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (rest.Length == 2 && sources.Length == 0) return null;
        var words = rest[0].Split([' ', '|'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var denies = words.Length > 0 && words[0].Equals(AclInfo.Deny, StringComparison.OrdinalIgnoreCase);
        if (denies) words = words.Length == 1 ? [All] : words[1..];
        List<string> actions =
        [
            .. words
                .Select(static word => AccountRules.ActionNamed(word))
                .OfType<string>(),
        ];
        return actions.Count == 0 || actions.Count < words.Length
            ? null
            : new(resource, actions, sources, denies ? AclInfo.Deny : AclInfo.Allow);
    }

    public static string Text(PolicyEntryInfo entry)
    {
        var actions = string.Join('|', entry.Actions);
        if (entry.Decision == AclInfo.Deny) actions = actions == All ? AclInfo.Deny : $"{AclInfo.Deny} {actions}";
        return $"{entry.Resource}={actions}{(entry.SourceIps.Count == 0 ? "" : " @" + string.Join(',', entry.SourceIps))}";
    }
}
