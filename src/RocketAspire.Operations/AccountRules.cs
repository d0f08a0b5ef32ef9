using System.Net;
using System.Net.Sockets;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;

namespace RocketAspire.Operations;

internal static class AccountRules
{
    private const int ShortestKey = 7;

    private static readonly string[] Permissions = ["PUB", "SUB", "PUB|SUB", "SUB|PUB", "DENY"];
    private static readonly string[] Actions = ["Pub", "Sub", "Create", "Update", "Delete", "Get", "List", "All"];
    private static readonly string[] ActionsOfVersion1 = ["Pub", "Sub"];
    private static readonly string[] Types = ["Topic", "Group", "Cluster", "Namespace"];

    /// <exception cref="OperationException">Brokers with ACL 1.0 would refuse the account.</exception>
    public static void Check(CreateAccessConfigRequestHeader account)
    {
        if (account.AccessKey.Length < ShortestKey || account.SecretKey is { Length: > 0 and < ShortestKey })
            throw Wrong(account.AccessKey, $"with ACL 1.0, name and secret need {ShortestKey} characters or more");
        foreach (var rule in PermissionsIn($"{account.TopicPerms},{account.GroupPerms}"))
        {
            if (rule.Split('=', StringSplitOptions.TrimEntries) is not [{ Length: > 0 }, var permission]
                || !Permissions.Contains(permission))
            {
                throw Wrong(rule, "write name=PUB, SUB, PUB|SUB or DENY");
            }
        }
    }

    /// <summary>Writes a set of permissions or addresses, so that equal sets have the same text.</summary>
    public static string SetText(IEnumerable<string> items) =>
        $"[{string.Join(' ', items.Where(static one => one.Length > 0).Distinct().Order(StringComparer.Ordinal))}]";

    /// <summary>Accounts with the same rights have the same text.</summary>
    public static string RightsOf(AclAccountInfo account) =>
        $"{(account.Admin ? "admin" : "user")}, topics {account.DefaultTopicPerm ?? "DENY"} {SetText(account.TopicPerms)}, "
        + $"groups {account.DefaultGroupPerm ?? "DENY"} {SetText(account.GroupPerms)}"
        + (string.IsNullOrEmpty(account.WhiteRemoteAddress) ? "" : $", without a signature from {account.WhiteRemoteAddress}");

    public static string RightsOf(CreateAccessConfigRequestHeader account) => RightsOf(new AclAccountInfo(account.AccessKey)
    {
        Admin = account.Admin,
        DefaultTopicPerm = account.DefaultTopicPerm,
        DefaultGroupPerm = account.DefaultGroupPerm,
        TopicPerms = PermissionsIn(account.TopicPerms),
        GroupPerms = PermissionsIn(account.GroupPerms),
        WhiteRemoteAddress = account.WhiteRemoteAddress,
    });

    /// <summary>Whether a change of a user may lock out its clients. The members that it leaves alone are null.</summary>
    public static bool TakesAccessAway(UserInfo change) =>
        change.Password is not null || change.UserStatus == UserInfo.Disable || change.UserType == UserInfo.Normal;

    public static string[] PermissionsIn(string? list) => (list ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries);

    public static bool IsResource(string text) =>
        text == "*" || (text.Split(':', 2) is [var type, { Length: > 0 }] && Types.Contains(type, StringComparer.OrdinalIgnoreCase));

    /// <summary>An action as brokers spell it, or null if there is none of this name.</summary>
    public static string? ActionNamed(string word) => Array.Find(Actions, known => known.Equals(word, StringComparison.OrdinalIgnoreCase));

    /// <exception cref="OperationException">Brokers with ACL 2.0 would refuse the policy.</exception>
    public static void Check(PolicyEntryInfo rule)
    {
        var resource = rule.Resource ?? "";
        if (!IsResource(resource)) throw Wrong(resource, "write Topic:name, Group:name, Cluster:name or *; a name may end with *");

        if (rule.Actions.FirstOrDefault(static one => ActionNamed(one) is null) is { } action)
            throw Wrong(action, $"allowed are {string.Join(", ", Actions)}");
        if (rule.SourceIps.FirstOrDefault(static one => !IsSource(one)) is { } source)
            throw Wrong(source, "write an address such as 10.0.0.1, or a network such as 10.0.0.0/24");
    }

    /// <summary>Returns the rule as ACL 1.0 stores it, which knows only the actions Pub and Sub.</summary>
    public static PolicyEntryInfo AsVersion1(PolicyEntryInfo rule) =>
        rule.Resource!.Split(':', 2) is [("Topic" or "Group") and var type, var name] && (name == "*" || !name.EndsWith('*'))
            && rule.SourceIps is []
            ? RuleOf(type, name, PermissionOf(rule))
            : throw Wrong(rule.Resource, "ACL 1.0 has rules only for whole names of topics and groups, from all addresses");

    /// <param name="permission">As ACL 1.0 writes it.</param>
    public static PolicyEntryInfo RuleOf(string type, string name, string? permission)
    {
        var actions = Array.FindAll(ActionsOfVersion1, action => permission?.Contains(action, StringComparison.OrdinalIgnoreCase) == true);
        return actions.Length > 0 ? new($"{type}:{name}", actions, [], AclInfo.Allow) : new($"{type}:{name}", ["All"], [], AclInfo.Deny);
    }

    /// <summary>As ACL 1.0 writes it.</summary>
    public static string PermissionOf(PolicyEntryInfo rule)
    {
        var actions = Array.FindAll(ActionsOfVersion1, action => rule.Actions.Contains(action) || rule.Actions.Contains("All"));
        return rule.Decision == AclInfo.Deny || actions.Length == 0 ? "DENY" : string.Join('|', actions).ToUpperInvariant();
    }

    public static bool AreSame(PolicyEntryInfo one, PolicyEntryInfo other) =>
        IsSameResource(one.Resource, other.Resource)
        && string.Equals(one.Decision ?? AclInfo.Allow, other.Decision ?? AclInfo.Allow, StringComparison.OrdinalIgnoreCase)
        && one.Actions.ToHashSet(StringComparer.OrdinalIgnoreCase).SetEquals(other.Actions)
        && one.SourceIps.ToHashSet().SetEquals(other.SourceIps);

    /// <summary>Brokers read the type in any case, and the name exactly.</summary>
    public static bool IsSameResource(string? one, string? other) =>
        string.Equals(one, other, StringComparison.OrdinalIgnoreCase) && one?.Split(':', 2)[^1] == other?.Split(':', 2)[^1];

    private static bool IsSource(string text)
    {
        var plain = text.Split('/')[0];
        if (!IPAddress.TryParse(plain, out var address)) return false;
        // .NET also takes 10.1 and 010.0.0.1 for addresses.
        if (address.AddressFamily == AddressFamily.InterNetwork && address.ToString() != plain) return false;
        return plain == text || IPNetwork.TryParse(text, out _);
    }

    private static OperationException Wrong(string value, string advice) => new(Refusals.WrongValue, value, advice);
}
