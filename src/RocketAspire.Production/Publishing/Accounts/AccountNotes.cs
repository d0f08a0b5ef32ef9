using RocketAspire.Clusters.Access;
using RocketAspire.Platform;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing.Accounts;

internal static class AccountNotes
{
    private const int MostNames = 5;

    public static IEnumerable<string> Of(Publication cluster)
    {
        var file = PublishedSecrets.FileName(cluster.Request.Target);
        var hasAclFiles = cluster.Topology.Brokers.Any(static broker => broker.Settings.Get(BrokerConf.AclEnable));
        if (cluster.Topology.Access is { } access)
        {
            yield return $"accounts: their secrets are in {file}, which git ignores; keep a copy in a safe place";
            foreach (var account in access.Accounts) yield return $"account {account.Name} ({account.Variable}): {RightsOf(account)}";
        }
        else if (cluster.Secrets.Nodes is not null)
        {
            yield return $"accounts: only the super users of the settings; secrets are in {file}";
        }
        else if (hasAclFiles)
        {
            yield return "aclEnable without rules: unless you supply plain_acl.yml, RocketMQ's sample accounts with known secrets apply";
        }
        else
        {
            yield return "NO ACCOUNTS: each client that reaches a port may read, send and delete; --accounts true closes the cluster";
        }

        if (cluster.Topology.Access is not null && cluster.Request.IsReachedByOthers)
            yield return "name servers check no account, and each client can change their routes: admit only your own machines to them";
        if (cluster.Nodes.Any(node => cluster.PeersOf(node) is not null))
            yield return "before RocketMQ 5.3, nodes can't sign: a program at the address of a broker needs no account in its group";
    }

    /// <param name="nameServers">As clients outside the cluster find them.</param>
    public static IEnumerable<string> ForClients(Publication cluster, string nameServers)
    {
        if (cluster.Topology.Access is null) yield break;
        yield return $"connect a service with NameServers=\"{nameServers}\";AccessKey=ACCOUNT;SecretKey=SECRET; "
            + "a reference to a topic adds ;Topic=NAME, and one to a group ;Group=NAME;Subscriptions=TOPIC:*";
        yield return "aspire publish and aspire deploy give each service of an AppHost its connection strings";
        yield return $"connect rocketmq with -n \"{nameServers}\" --access-key {ClusterAccess.Administrator} and the variable "
            + "ROCKETMQ_SECRET_KEY; its commands on this folder find the secrets themselves";
        if (!cluster.Request.RunsWithAccounts) yield return "local runs have no accounts; WithAuthentication() in an AppHost tries them";
    }

    /// <summary>The accounts that this publish adds to a cluster with accounts, or takes from it.</summary>
    public static IEnumerable<string> Changes(Publication cluster)
    {
        if (cluster.Topology.Access is not { } access || cluster.Request.Former.Record is not { } record) yield break;
        var now = access.Accounts.Select(static one => one.Name).ToList();
        var hadOwnAccounts = !AccountChoice.IsOpen(record) && !AccountChoice.WereGenerated(record);
        if (hadOwnAccounts)
        {
            yield return $"the set-up gives {Names(now)} the secrets of this folder; if the brokers have such an account already, put its "
                + "secret into its variable and publish again";
        }

        if (cluster.Request.Former.ReadDeclarations()?.Accounts is not { } former) yield break;
        var before = former.Select(static one => one.Name).ToList();
        foreach (var account in access.Accounts.ExceptBy(before, static one => one.Name))
        {
            var advice = $"; if the brokers have it already, put its secret into {account.Variable} and publish again";
            yield return $"adds the account {account.Name}{(account.Listed is null ? "" : advice)}";
        }

        foreach (var name in before.Except(now))
        {
            var isDeleted = cluster.Request.Publisher == Publisher.AppHost && access.IsLeftOver(name);
            var staysOnBrokers = cluster.Rules is null && !isDeleted;
            var advice = $"; the brokers keep it until you run rocketmq account delete {Shell.Word(name)}";
            yield return $"removes the account {name}{(staysOnBrokers ? advice : "")}";
        }
    }

    private static string RightsOf(DeclaredAccount account)
    {
        if (account.IsAdministrator) return "may do everything";
        if (account.UsesAll) return "may send to each topic and consume as each group";
        if (account.Listed is []) return "has no permission, and the set-up removes those that you have granted by hand";
        if (account.Listed is not null) return $"has the permissions that {Publication.TopicsName} lists";
        List<string> rights = [];
        if (!account.Sends.IsEmpty) rights.Add($"send to {Names(account.Sends)}");
        if (!account.Groups.IsEmpty) rights.Add($"consume {Names(account.Reads)} as {Names(account.Groups)}");
        return "may " + string.Join(", and ", rights);
    }

    private static string Names(IReadOnlyList<string> names)
    {
        if (names.Count == 0) return "no topic";
        var first = string.Join(", ", names.Take(MostNames));
        return names.Count > MostNames ? $"{first} and {names.Count - MostNames} more" : first;
    }
}
