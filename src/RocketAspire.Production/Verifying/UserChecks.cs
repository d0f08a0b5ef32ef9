using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.Operations;
using RocketAspire.Production.Publishing.Accounts;

namespace RocketAspire.Production.Verifying;

/// <summary>Finds the access that the set-up would take away from declared users: an earlier secret, or an undeclared permission.</summary>
internal static class UserChecks
{
    /// <param name="secrets">The content of the folder's secrets file.</param>
    /// <param name="users">Those of one broker.</param>
    public static IEnumerable<string> Outdated(
        IEnumerable<ListedAccount> declared, IReadOnlyDictionary<string, string> secrets, IEnumerable<BrokerUser> users)
    {
        var pairs = declared.Join(users, static one => one.Name, static one => one.Info.Username, ValueTuple.Create);
        foreach (var (account, user) in pairs)
        {
            if (HasOtherSecret(user, AccountSecrets.Find(secrets, account.Name))) yield return $"the secret of {account.Name}";
            if (user.IsSuper || account.Permissions is not { } rules) continue;
            foreach (var rule in user.Custom.Where(rule => GrantsUse(rule) && !Concerns(rules, rule.Resource)))
                yield return $"{account.Name} still has {rule.Resource}";
        }
    }

    /// <summary>A broker may hide its secrets, and a checkout may lack its own.</summary>
    private static bool HasOtherSecret(BrokerUser user, string? published) =>
        published is not null && BrokerUser.SecretOf(user.Info) is { } stored && stored != published;

    private static bool GrantsUse(PolicyEntryInfo rule) =>
        rule.Decision == AclInfo.Allow && rule.Resource?.Split(':')[0] is "Topic" or "Group";

    private static bool Concerns(IEnumerable<PolicyEntryInfo> rules, string? resource) =>
        rules.Any(rule => AccountRules.IsSameResource(rule.Resource, resource));
}
