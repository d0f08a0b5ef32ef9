using RocketAspire.Client;
using RocketAspire.Clusters.Access;
using RocketAspire.Clusters.Topology;
using RocketAspire.Operations;
using RocketAspire.Protocol.Headers;
using RocketAspire.Tool.Operations;

namespace RocketAspire.Tool.Declarations;

/// <summary>The accounts on each node of a cluster. Permissions of ACL 1.0 appear as the policies of ACL 2.0 that say the same.</summary>
/// <param name="Version">Of the access control; 0: none.</param>
/// <param name="Nodes">Empty when the brokers have or list no accounts.</param>
internal sealed record LiveAccounts(int Version, IReadOnlyList<(string Address, IReadOnlyList<ListedAccount> Accounts)> Nodes)
{
    public const string Disabled = "the disabled state";

    public Predicate<string> Owns { get; init; } = static _ => true;

    /// <summary>The settings of accounts that a file has no keys for.</summary>
    public IReadOnlyList<(string Setting, string Account)> Omitted { get; init; } = [];

    /// <summary>Without the accounts with which an AppHost's nodes sign, whose names change with their secret.</summary>
    public IEnumerable<ListedAccount> All => Nodes.SelectMany(static one => one.Accounts).DistinctBy(static one => one.Name)
        .Where(one => Owns(one.Name) && !one.Name.StartsWith(ClusterAccess.NodesPrefix, StringComparison.Ordinal))
        .OrderBy(static one => one.Name, StringComparer.Ordinal).Select(one => one with { Permissions = Effective(one.Permissions!) });

    public static async Task<LiveAccounts> ReadAsync(OperationCall call)
    {
        var version = await AccountOperations.AclOfAsync(call);
        var nodes = new List<(string, IReadOnlyList<ListedAccount>)>();
        var omitted = new List<(string, string)>();
        foreach (var node in version == 0 ? [] : await call.Admin.Brokers.ListAsync(call.Token))
        {
            if (version == 2)
            {
                var users = await BrokerUser.ListAsync(call, node.Address);
                nodes.Add((
                    node.Address, [.. users.Select(static one => new ListedAccount(one.Info.Username!, one.IsSuper, Sorted(one.Custom)))]));
                omitted.AddRange(
                    users.Where(static one => one.IsDisabled).Select(static one => (Disabled, one.Info.Username!)));
                omitted.AddRange(
                    users.Where(static one => one.Default.Count > 0).Select(static one => ("default policies", one.Info.Username!)));
            }
            else if (await call.Admin.Acl.GetAsync(node.Address, call.Token) is { } list)
            {
                nodes.Add(
                    (node.Address, [.. list.Accounts.Select(static one => new ListedAccount(one.AccessKey, one.Admin, RulesOf(one)))]));
                omitted.AddRange(
                    list.Accounts.Where(one => one.WhiteRemoteAddress is { Length: > 0 } || list.GlobalWhiteAddresses.Count > 0)
                    .Select(static one => ("allowlisted addresses", one.AccessKey)));
            }
        }

        return new(version, nodes) { Omitted = omitted };
    }

    /// <summary>Returns the request that gives an account of ACL 1.0 these rules and no others.</summary>
    public static CreateAccessConfigRequestHeader RequestOf(ListedAccount account, string secret, AclAccountInfo? before)
    {
        return new()
        {
            AccessKey = account.Name,
            SecretKey = secret,
            Admin = account.IsAdministrator == true,
            WhiteRemoteAddress = before?.WhiteRemoteAddress,
            DefaultTopicPerm = DefaultOf("Topic"),
            DefaultGroupPerm = DefaultOf("Group"),
            TopicPerms = ListOf("Topic", before?.TopicPerms),
            GroupPerms = ListOf("Group", before?.GroupPerms),
        };

        string DefaultOf(string type) => account.Permissions!.FirstOrDefault(one => one.Resource == type + ":*") is { } rule
            ? AccountRules.PermissionOf(rule) : "DENY";

        // Brokers keep the old list for an empty one, so its last rules become what the default says.
        string? ListOf(string type, IReadOnlyList<string>? old) => string.Join(',', account.Permissions!
            .Where(one => one.Resource!.StartsWith(type + ":", StringComparison.Ordinal) && one.Resource != type + ":*")
            .Select(one => $"{one.Resource![(type.Length + 1)..]}={AccountRules.PermissionOf(one)}")
            .DefaultIfEmpty(
                string.Join(',', (old ?? []).Select(one => $"{one.Split('=')[0].Trim()}={DefaultOf(type)}")))) is { Length: > 0 } list
            ? list
            : null;
    }

    /// <summary>Leaves out the rules of ACL 1.0 that only repeat the default. They matter again when the default changes.</summary>
    public IReadOnlyList<PolicyEntryInfo> Effective(IReadOnlyList<PolicyEntryInfo> rules) => Version == 2 ? rules
        : Sorted(rules.Where(rule =>
    {
        var all = rule.Resource!.Split(':')[0] + ":*";
        var general = rule.Resource == all ? null : rules.FirstOrDefault(one => one.Resource == all);
        var usual = general is null ? "DENY" : AccountRules.PermissionOf(general);
        return AccountRules.PermissionOf(rule) != usual;
    }));

    private static List<PolicyEntryInfo> RulesOf(AclAccountInfo account) => Sorted(
    [
        AccountRules.RuleOf("Topic", "*", account.DefaultTopicPerm), .. account.TopicPerms.Select(static one => RuleOf("Topic", one)),
        AccountRules.RuleOf("Group", "*", account.DefaultGroupPerm), .. account.GroupPerms.Select(static one => RuleOf("Group", one)),
    ]);

    private static PolicyEntryInfo RuleOf(string type, string pair) =>
        AccountRules.RuleOf(type, pair.Split('=')[0].Trim(), pair.Split('=')[^1].Trim());

    private static List<PolicyEntryInfo> Sorted(IEnumerable<PolicyEntryInfo> rules) =>
        [.. rules.OrderBy(static one => one.Resource, StringComparer.Ordinal)];
}
