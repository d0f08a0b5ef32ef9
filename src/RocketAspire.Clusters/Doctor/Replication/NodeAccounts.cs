using RocketAspire.Client;
using RocketAspire.Client.Common;
using RocketAspire.Clusters.Access;

namespace RocketAspire.Clusters.Doctor.Replication;

/// <param name="Names">Null when the request has failed, or the node lists no accounts.</param>
internal sealed record NodeAccounts(ReplicaNode Node, IReadOnlyList<string>? Names, Exception? Failure = null)
{
    private const string NoStore = "MetadataProvider is not configured";

    /// <summary>Whether the node has refused the account of this command.</summary>
    public bool RefusesAccount => Failure is RocketMQResponseException e && RefusedCodes.AreAboutAccount(e.Code, e.Remark);

    /// <summary>Asks each node, the leader first. The list is empty for a single node, and for a group without accounts.</summary>
    public static async Task<NodeAccounts[]> OfAsync(ReplicaGroup group, RocketMQConnection connection, CancellationToken token)
    {
        List<ReplicaNode> nodes = [group.Leader, .. group.Copies];
        if (group.Copies.Count == 0 || !nodes.Exists(static node => node.AsksForAccount)) return [];
        // The doctor doesn't know the settings of a node that refuses it.
        var hasUsers = nodes.Exists(static node => node.Node.HasUsers);
        return await Task.WhenAll(nodes.Select(node => ReadAsync(node, hasUsers, new(connection), token))).ConfigureAwait(false);
    }

    /// <summary>The accounts that only the others have; empty when this node has listed none.</summary>
    public List<string> Lacks(params IEnumerable<NodeAccounts> others) =>
        Names is null ? [] : [.. others.SelectMany(static other => other.Names ?? []).Except(Names)];

    private static async Task<NodeAccounts> ReadAsync(ReplicaNode node, bool hasUsers, RocketMQAdmin admin, CancellationToken token)
    {
        try
        {
            var names = hasUsers
                ? (await admin.Users.ListAsync(node.Address, null, token).ConfigureAwait(false)).Select(static user => user.Username!)
                : (await admin.Acl.GetAsync(node.Address, token).ConfigureAwait(false))?.Accounts.Select(static one => one.AccessKey);
            // Each node creates the nodes' account by itself, and may keep those of former secrets.
            return new(node, names?.Where(static name => !name.StartsWith(ClusterAccess.NodesPrefix, StringComparison.Ordinal)).ToList());
        }
        catch (RocketMQResponseException e) when (e.Remark?.Contains(NoStore, StringComparison.Ordinal) == true)
        {
            // A provider of the user's own keeps the accounts outside of the broker.
            return new(node, null);
        }
        catch (Exception e) when (NodeAnswer.IsMissing(e))
        {
            return new(node, null, e);
        }
    }
}
