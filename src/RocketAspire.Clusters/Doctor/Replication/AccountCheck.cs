using RocketAspire.Client;

namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>
/// Finds the accounts that only some nodes of a group have. Brokers don't copy accounts, so a node that has started empty refuses their
/// clients once it leads. The suspects are the nodes that lack some, and may include the leader.
/// </summary>
/// <remarks>It compares only names, and not secrets, permissions, or the accounts of releases that list none.</remarks>
internal sealed class AccountCheck(RocketMQConnection connection, CancellationToken token)
{
    /// <summary>A command that creates or deletes an account reaches the nodes at different moments.</summary>
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromSeconds(1);

    public static string Describe(string node, IReadOnlyCollection<string> lacking) =>
        $"{node} lacks {DoctorChecks.Count(lacking.Count, "account")}{DoctorChecks.Examples(lacking)}";

    public async Task<List<ReplicationFault>> RunAsync(ReplicaGroup group)
    {
        var first = await NodeAccounts.OfAsync(group, connection, token).ConfigureAwait(false);
        if (first.All(node => node.Failure is null && node.Lacks(first).Count == 0)) return [];
        if (first.All(static node => node.Failure is RocketMQResponseException))
        {
            var message = $"the accounts of {group.Name} weren't compared: {first[0].Failure!.Message}";
            return [new(DoctorFinding.Warn(ReplicationFault.Check, message, "ask again, with an administrator's account"))];
        }

        await Task.Delay(BetweenLooks, connection.Options.Time, token).ConfigureAwait(false);
        var second = await NodeAccounts.OfAsync(group, connection, token).ConfigureAwait(false);
        return [.. second.Select(node => Judge(node, first, second, group.Name)).OfType<ReplicationFault>()];
    }

    private static ReplicationFault? Judge(NodeAccounts node, NodeAccounts[] first, NodeAccounts[] second, string group)
    {
        var (name, advice) = (node.Node.Name, node.Node.Advice.OfAccounts);
        if (node.RefusesAccount && second.Any(static other => other.Failure is null))
            return ReplicationFault.Broken($"{name} refuses this command's account, which other nodes of {group} accept", advice, name);
        if (node.Failure is { } failure) return ReplicationFault.Unknown($"whether {name} has the accounts of {group}", failure.Message);

        var lacking = node.Lacks(second);
        var hasTwoLooks = first.All(static one => one.Failure is null);
        if (hasTwoLooks) lacking = [.. lacking.Intersect(first.Single(one => one.Node.Name == name).Lacks(first))];
        if (lacking.Count == 0) return null;
        if (!node.Node.Node.HasUsers) advice = "copy the plain_acl.yml of such a node to it, or use rocketmq account create";
        return ReplicationFault.Broken($"{Describe(name, lacking)} that other nodes of {group} have", advice, name);
    }
}
