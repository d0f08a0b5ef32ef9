using System.Globalization;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Clusters.Access;
using RocketAspire.Clusters.Topology;
using RocketAspire.Platform;
using RocketAspire.Production.Publishing.Hosts;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing;

/// <summary>The script that creates the declared topics, groups and users with <c>mqadmin</c>.</summary>
internal static class SetupScript
{
    public const string Name = "setup.sh";

    /// <summary>Apache's proxies tell each other about their clients in this group, but don't create it.</summary>
    private const string GroupOfProxies = "CID_DefaultHeartBeatSyncerTopic";

    /// <returns>Null when the plan declares nothing.</returns>
    public static string? Of(ClusterPlan plan, ClusterTopology topology, bool hasProxy, Publisher publisher)
    {
        var access = topology.Brokers.Any(static broker => broker.HasUsers) ? plan.Access : null;
        var users = access?.Accounts ?? [];
        // ACL 1.0 has its accounts in a file. Its cluster gets the script all the same, so that the steps are those of later releases.
        if (plan.Topics.IsEmpty && plan.ConsumerGroups.IsEmpty && plan.Access is null) return null;
        var text = new StringBuilder(HostScripts.Read("Shared." + Name))
            .Replace("# The functions of admin.sh\n", HostScripts.FunctionsOf("admin.sh")).Append('\n');
        foreach (var topic in plan.Topics)
        {
            // The attribute also replaces another kind that an existing topic has.
            var attributes = topic.Attributes.Over(
                topology.Abilities.StoresKinds && topic.Type is { } type ? new() { [TopicAttributes.MessageType] = type } : null)
                .ToLookup(static one => TopicAttributes.TryChange(null, new[] { one }.Signed(), isNew: false, out _) is null);
            Call("topic", topic.Name, topic.Queues, QueueCounts.RocketAspireDefault, topic.Permission, Changes(attributes[true]),
                Changes(attributes[false]));
        }

        var ofProxies = hasProxy && topology.Brokers.Any(static broker => !broker.Settings.Get(BrokerConf.AutoCreateSubscriptionGroup));
        foreach (var group in ofProxies ? plan.ConsumerGroups.Add(new(GroupOfProxies)) : plan.ConsumerGroups)
            Call("group", group.Name, Text(group.IsOrdered), group.MaxRetries, Text(group.MayConsume), Changes(group.Attributes));

        foreach (var account in users)
        {
            text.Append(CultureInfo.InvariantCulture, $"user '{account.Name}' {account.User.UserType} \"${account.Variable}\"\n");
            foreach (var same in account.Policies.GroupBy(KindOf, static one => one.Resource))
                Call("allow", [account.Name, same.Key.Actions, string.Join(',', same), .. Further(same.Key.Decision, same.Key.From)]);
        }

        var clusters = topology.Brokers.Select(static broker => broker.Settings.Get(BrokerConf.BrokerClusterName)).Distinct();
        var groups = topology.Brokers.CountBy(static broker => broker.BrokerName).Select(static group => $"{group.Key}={group.Value}");
        Call("await_cluster", [topology.NameServerList, string.Join(' ', clusters), .. groups]);
        Call("set_up", access is null ? [] : [GeneratedNames(publisher)]);
        return text.ToString();

        void Call(string function, params object?[] arguments) => text.Append(function)
            .AppendJoin("", arguments.Select(static one => " " + Quote(one))).Append('\n');
    }

    /// <summary>The tool has no services, so an account with such a name is the user's own.</summary>
    private static string GeneratedNames(Publisher publisher) =>
        publisher == Publisher.Tool ? ClusterAccess.NodesPrefix : $"{ClusterAccess.NodesPrefix}|{ClusterAccess.ServicePrefix}";

    private static (string Actions, string? Decision, string From) KindOf(PolicyEntryInfo rule) =>
        (string.Join(',', rule.Actions), rule.Decision, string.Join(',', rule.SourceIps));

    private static string?[] Further(string? decision, string from) => decision == AclInfo.Allow && from == "" ? [] : [decision, from];

    private static string? Text(bool? value) => value switch { true => "true", false => "false", null => null };

    private static string Quote(object? value) => Shell.Quote(Convert.ToString(value, CultureInfo.InvariantCulture) ?? "");

    /// <summary><c>+key=value,+key=value</c>.</summary>
    private static string Changes(IEnumerable<KeyValuePair<string, string>> attributes) =>
        string.Join(',', attributes.Select(static one => $"+{one.Key}={one.Value}"));
}
