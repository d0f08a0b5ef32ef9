using System.Text;
using RocketAspire.Client;
using RocketAspire.Clusters.Access;
using RocketAspire.Operations;
using RocketAspire.Platform;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Topology;

internal static class AccountFiles
{
    public const string RulesName = "plain_acl.yml";

    /// <summary>Writes the files of each broker that has its own home, readable only by this user.</summary>
    public static void Write(ClusterTopology topology)
    {
        if (topology.Access is not { } access) return;
        foreach (var home in topology.Brokers.Select(static broker => broker.Conf.Get(BrokerConf.RocketmqHome.Name)).OfType<string>())
        {
            var folder = Directory.CreateDirectory(Path.Combine(home, "conf")).FullName;
            SystemFiles.Current.WritePrivateText(Path.Combine(folder, RulesName), Rules(access.Nodes, access.Accounts));
            SystemFiles.Current.WritePrivateText(
                Path.Combine(folder, ToolsFile.Name), $"accessKey: {access.Nodes.AccessKey}\nsecretKey: \"{access.NodesSecret}\"\n");
        }
    }

    /// <summary>The content of <c>plain_acl.yml</c>, without white addresses.</summary>
    public static string Rules(AclCredentials nodes, IEnumerable<DeclaredAccount> accounts)
    {
        var text = new StringBuilder("accounts:\n");
        foreach (var account in accounts.Prepend(new(nodes.AccessKey, nodes.SecretKey, "") { IsAdministrator = true }))
        {
            var rules = RulesOf(account);
            text.Append("  - accessKey: " + account.Name + "\n    secretKey: \"" + account.Secret + "\"\n")
                .Append(account.IsAdministrator ? "    admin: true\n" : "    admin: false\n")
                .Append("    defaultTopicPerm: " + rules.GetValueOrDefault("Topic:*", "DENY") + "\n")
                .Append("    defaultGroupPerm: " + rules.GetValueOrDefault("Group:*", "DENY") + "\n");
            List("topicPerms", "Topic:", rules);
            List("groupPerms", "Group:", rules);
        }

        return text.ToString();

        void List(string key, string type, Dictionary<string, string> rules)
        {
            var named = rules.Where(rule => rule.Key.StartsWith(type, StringComparison.Ordinal) && rule.Key != type + "*").ToList();
            if (named.Count > 0) text.Append("    " + key + ":\n");
            foreach (var (resource, permission) in named) text.Append("      - \"" + resource[type.Length..] + "=" + permission + "\"\n");
        }
    }

    /// <summary>The permission for each resource. ACL 1.0 needs none for the retry topics of pops.</summary>
    private static Dictionary<string, string> RulesOf(DeclaredAccount account)
    {
        var policies = account.IsAdministrator ? (account with { IsAdministrator = false, UsesAll = true, Listed = null }).Policies
            : account.Policies.ExceptBy(account.PopRetryGroups.Select(static group => "Group:" + group), static one => one.Resource);
        return policies.ToDictionary(static one => one.Resource!, AccountRules.PermissionOf);
    }
}
