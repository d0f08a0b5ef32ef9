using System.Text;
using RocketAspire.Clusters.Access;
using RocketAspire.Hosting.Topology;
using RocketAspire.Platform;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Clusters.Topology;

/// <summary>The files of ACL 1.0, for releases before 5.3.</summary>
internal static class AccountFiles
{
    public const string RulesName = "plain_acl.yml";

    /// <summary>Writes the files of each broker that has its own home, readable only by this user.</summary>
    /// <exception cref="IOException">A file can't be written.</exception>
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
            var usesAll = account.IsAdministrator || account.UsesAll;
            text.Append("  - accessKey: " + account.Name + "\n    secretKey: \"" + account.Secret + "\"\n")
                .Append(account.IsAdministrator ? "    admin: true\n" : "    admin: false\n")
                .Append(usesAll ? "    defaultTopicPerm: PUB|SUB\n" : "    defaultTopicPerm: DENY\n")
                .Append(usesAll ? "    defaultGroupPerm: SUB\n" : "    defaultGroupPerm: DENY\n");
            if (usesAll) continue;
            List("topicPerms", account.Topics.Select(static t => $"{t.Topic}={(t.Sends ? t.Reads ? "PUB|SUB" : "PUB" : "SUB")}"));
            if (!account.Groups.IsEmpty) List("groupPerms", account.AllowedGroups.Select(static group => group + "=SUB"));
        }

        return text.ToString();

        void List(string key, IEnumerable<string> entries) =>
            text.Append("    " + key + ":\n").AppendJoin("", entries.Select(static entry => $"      - \"{entry}\"\n"));
    }
}
