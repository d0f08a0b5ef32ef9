using System.Globalization;
using System.Text;
using RocketAspire.Hosting.Publishing.Hosts;
using RocketAspire.Hosting.Topology;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Hosting.Publishing;

/// <summary>The script that creates the declared topics, groups and users with <c>mqadmin</c>.</summary>
internal static class SetupScript
{
    public const string Name = "setup.sh";

    /// <summary>Apache's proxies tell each other about their clients in this group, but don't create it.</summary>
    private const string GroupOfProxies = "CID_DefaultHeartBeatSyncerTopic";

    /// <returns>Null when the plan declares nothing.</returns>
    public static string? Of(ClusterPlan plan, ClusterTopology topology, bool hasProxy)
    {
        var access = topology.Brokers.Any(static broker => broker.HasUsers) ? plan.Access : null;
        var users = access?.Accounts ?? [];
        if (plan.Topics.IsEmpty && plan.ConsumerGroups.IsEmpty && access is null) return null;
        var groups = topology.Brokers.DistinctBy(static broker => broker.BrokerName).Count();
        var text = new StringBuilder(HostScripts.Read("Shared." + Name)).Append('\n');
        Call("await_cluster", topology.ClusterName, topology.NameServerList, topology.Brokers.Length, groups);
        foreach (var topic in plan.Topics)
        {
            var config = topic.On(null, topology.Abilities);
            // The attribute also replaces another kind that an existing topic has.
            var attributes = topic.Attributes.Over(
                topology.Abilities.StoresKinds && topic.Type is { } type ? new() { [TopicAttributes.MessageType] = type } : null);
            var changeable =
                attributes.Where(static one => TopicAttributes.TryChange(null, new[] { one }.Signed(), isNew: false, out _) is null);
            Call("topic", topic.Name, topic.Queues, config.WriteQueueNums, config.Perm, Changes(attributes), Changes(changeable));
        }

        var ofProxies = hasProxy && topology.Brokers.Any(static broker => !broker.Settings.Get(BrokerConf.AutoCreateSubscriptionGroup));
        foreach (var group in ofProxies ? plan.ConsumerGroups.Add(new(GroupOfProxies)) : plan.ConsumerGroups)
        {
            var config = group.On(null, topology.Abilities);
            Call("group", group.Name, Text(config.ConsumeMessageOrderly), config.RetryMaxTimes, Text(config.ConsumeEnable),
                Changes(config.Attributes ?? []));
        }

        foreach (var account in users)
        {
            text.Append(CultureInfo.InvariantCulture, $"user '{account.Name}' {account.User.UserType} \"${account.Variable}\"\n");
            if (account.IsAdministrator) continue;
            foreach (var same in account.Policies.GroupBy(static one => string.Join(',', one.Actions), static one => one.Resource))
                Call("allow", account.Name, same.Key, string.Join(',', same));
        }

        object[] policies =
        [
            .. from account in users
               where !account.IsAdministrator
               from policy in account.Policies
               select $"User:{account.Name} {policy.Resource}",
        ];
        if (policies.Length > 0) Call("only_policies", policies);
        if (access is not null) Call("only_users", [.. users.Select(static account => account.Name)]);
        if (!plan.Topics.IsEmpty) Call("copied", ["-t", .. plan.Topics.Select(static topic => topic.Name)]);
        if (!plan.ConsumerGroups.IsEmpty) Call("copied", ["-g", .. plan.ConsumerGroups.Select(static group => group.Name)]);
        return text.Append("echo 'the cluster is set up'\n").ToString();

        void Call(string function, params object?[] arguments) => text.Append(function)
            .AppendJoin("", arguments.Select(static one => $" '{Escaped(one)}'")).Append('\n');
    }

    private static string Text(bool value) => value ? "true" : "false";

    private static string? Escaped(object? value) =>
        Convert.ToString(value, CultureInfo.InvariantCulture)?.Replace("'", @"'\''", StringComparison.Ordinal);

    /// <summary><c>+key=value,+key=value</c>.</summary>
    private static string Changes(IEnumerable<KeyValuePair<string, string>> attributes) =>
        string.Join(',', attributes.Select(static one => $"+{one.Key}={one.Value}"));
}
