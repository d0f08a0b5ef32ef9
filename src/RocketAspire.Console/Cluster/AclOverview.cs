using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Operations;

namespace RocketAspire.Console.Cluster;

public enum AclState
{
    /// <summary>Each client may do everything.</summary>
    Off,

    /// <summary>ACL 1.0, and the broker lists its accounts.</summary>
    AccountsListed,

    /// <summary>ACL 1.0, but this release of the broker lists no accounts.</summary>
    AccountsHidden,

    /// <summary>ACL 2.0 of RocketMQ 5.x, with users and policies.</summary>
    UsersAndPolicies,

    /// <summary>The broker refuses the request or doesn't answer.</summary>
    Unknown,
}

/// <param name="Config">The accounts; null when the broker doesn't list them.</param>
/// <param name="Problem">Why the state is unknown.</param>
public sealed record BrokerAcl(BrokerState Node, AclState State, AclConfig? Config = null, Exception? Problem = null);

/// <param name="Info">The account on the first broker that has it.</param>
/// <param name="On">The addresses of the brokers that have the account.</param>
/// <param name="Differs">Whether the account differs between brokers or some lack it.</param>
public sealed record AclAccountRow(AclAccountInfo Info, IReadOnlyList<string> On, bool Differs);

/// <summary>The access control of all brokers. Each broker stores its own accounts.</summary>
/// <param name="Brokers">The brokers that answer.</param>
/// <param name="Users">The users of ACL 2.0.</param>
public sealed record AclOverview(IReadOnlyList<BrokerAcl> Brokers, IReadOnlyList<UserRow> Users)
{
    public IReadOnlyList<AclAccountRow> Accounts
    {
        get
        {
            var listed = Brokers.Where(static broker => broker.Config is not null).ToList();
            return
            [
                .. listed.SelectMany(static broker => broker.Config!.Accounts.Select(account => (broker.Node.Address, Account: account)))
                    .GroupBy(static pair => pair.Account.AccessKey)
                    .OrderBy(static group => group.Key, StringComparer.Ordinal)
                    .Select(group => new AclAccountRow(
                        group.First().Account,
                        [.. group.Select(static pair => pair.Address)],
                        group.Count() < listed.Count || group.DistinctBy(static pair => AccountRules.RightsOf(pair.Account)).Count() > 1
                    )),
            ];
        }
    }

    public IReadOnlyList<string> WhiteAddresses =>
        [.. Brokers.SelectMany(static broker => broker.Config?.GlobalWhiteAddresses ?? []).Distinct()];

    /// <summary>Whether a broker has accounts of ACL 1.0, which can be changed.</summary>
    public bool HasAccounts => Brokers.Any(static broker => broker.State is AclState.AccountsListed or AclState.AccountsHidden);

    /// <summary>Whether a broker shows neither its accounts nor the addresses that need none.</summary>
    public bool HidesAccounts => Brokers.Any(static broker => broker.State == AclState.AccountsHidden);

    public bool HasUsers => Brokers.Any(static broker => broker.State == AclState.UsersAndPolicies);

    public static async Task<AclOverview> ReadAsync(ClusterGateway gateway, IEnumerable<BrokerState> nodes)
    {
        var users = new ConcurrentBag<BrokerUsers>();
        var brokers = await Task.WhenAll(
                nodes
                    .Where(static node => node.Health is BrokerHealth.Up or BrokerHealth.Refusing)
                    .Select(node => ReadAsync(gateway, node, users))
            )
            .ConfigureAwait(false);
        return new(brokers, BrokerUsers.Rows(users));
    }

    private static async Task<BrokerAcl> ReadAsync(ClusterGateway gateway, BrokerState node, ConcurrentBag<BrokerUsers> users)
    {
        try
        {
            var version = await AccountOps.AclVersionAsync(gateway.Context, node.Address).ConfigureAwait(false);
            if (version == 2)
            {
                users.Add(new(node.Address, await BrokerUser.ListAsync(gateway.Context, node.Address).ConfigureAwait(false)));
                return new(node, AclState.UsersAndPolicies);
            }

            if (version == 0) return new(node, AclState.Off);
            var config = await gateway.Admin.Acl.GetAsync(node.Address).ConfigureAwait(false);
            return new(node, config is null ? AclState.AccountsHidden : AclState.AccountsListed, config);
        }
        catch (Exception e) when (ClusterReader.IsClusterFault(e))
        {
            return new(node, AclState.Unknown, null, e);
        }
    }
}
