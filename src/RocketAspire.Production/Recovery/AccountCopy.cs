using RocketAspire.Clusters.Access;
using RocketAspire.Operations;
using RocketAspire.Production.Running;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Production.Recovery;

/// <summary>Gives a running broker the accounts that only others of its group have. It changes and deletes none.</summary>
internal sealed class AccountCopy(RunningCluster cluster, RunningNode target, CancellationToken token)
{
    /// <returns>For each missing account, a node that has it.</returns>
    public async Task<Dictionary<string, RunningNode>> MissingAsync()
    {
        Dictionary<string, RunningNode> missing = [];
        if (!HasUsers(target)) return missing;
        var own = await UsersAsync(target);
        foreach (var other in cluster.Nodes.Where(one => one.Node.Group == target.Node.Group && HasUsers(one)))
        {
            foreach (var (name, hasPolicies) in await UsersAsync(other))
            {
                // A killed run can leave a user without its policies.
                var isComplete = own.TryGetValue(name, out var hasOwnPolicies) && (hasOwnPolicies || !hasPolicies);
                if (!isComplete) missing.TryAdd(name, other);
            }
        }

        return missing;
    }

    /// <returns>Why accounts are still missing.</returns>
    public async Task<List<string>> RunAsync(Action<string> say)
    {
        List<string> failures = [];
        foreach (var (name, source) in await MissingAsync())
        {
            var user = await cluster.Admin.Users.GetAsync(source.Address, name, token);
            var policies = await cluster.Admin.Users.GetPoliciesAsync(source.Address, name, token);
            if (user is null || BrokerUser.SecretOf(user) is null)
            {
                failures.Add($"{source.Name} doesn't tell the secret of {name}; --set-aside {target.Name} copies its files instead");
                continue;
            }

            var isNew = await cluster.Admin.Users.GetAsync(target.Address, name, token) is null;
            if (isNew) await ChangeAsync(RequestCode.AuthCreateUser, new() { { "username", name } }, user.Encode());
            if (policies is { Policies.Count: > 0 })
            {
                await ChangeAsync(RequestCode.AuthUpdateAcl, new() { { "subject", policies.Subject } }, policies.Encode());
            }

            say($"copied the account {name} from {source.Name} to {target.Name}");
        }

        return failures;
    }

    private static bool HasUsers(RunningNode node) => node is { Failure: null, Node.Broker.HasUsers: true };

    /// <summary>Each node creates the nodes' account by itself.</summary>
    /// <returns>For each other user, whether it has policies.</returns>
    private async Task<Dictionary<string, bool>> UsersAsync(RunningNode node)
    {
        var users = await BrokerUser.ListAsync(cluster.Context(token), node.Address);
        return users.Where(static user => !user.Info.Username!.StartsWith(ClusterAccess.NodesPrefix, StringComparison.Ordinal))
            .ToDictionary(static user => user.Info.Username!, static user => user.Custom.Count + user.Default.Count > 0);
    }

    private Task ChangeAsync(int code, ExtFields fields, byte[] body) =>
        cluster.Admin.Calls.DemandAsync(target.Address, code, fields, token, body);
}
