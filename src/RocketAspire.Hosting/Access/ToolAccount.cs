using Aspire.Hosting;
using RocketAspire.Clusters.Readiness;
using RocketAspire.Hosting.Connections;

namespace RocketAspire.Hosting.Access;

/// <summary>The account with which proxy, console and dashboard sign.</summary>
internal static class ToolAccount
{
    /// <summary>Aspire hides a value in the dashboard and in <c>aspire describe</c> only when a secret parameter has it.</summary>
    /// <returns>Null when brokers ask for no account, or when the programs read it from the files of ACL 1.0.</returns>
    public static ConnectionAccount? Create(IDistributedApplicationBuilder app, RocketMQClusterResource cluster)
    {
        if (cluster.Existing is { } existing) return existing.Account;
        if (cluster.Topology is not { } topology) return null;
        if (ProbeAccount.Of(topology, cluster.DataPath) is not { Credentials: { } own } account) return null;
        if (account.IsFile && !ProbeAccount.HasUsers(topology)) return null;
        var secret = cluster.Accounts?.NodesSecret
            ?? app.AddParameter(cluster.Name[..Math.Min(cluster.Name.Length, 50)] + "-nodes-secret", own.SecretKey, secret: true).Resource;
        return ConnectionAccount.Of(own.AccessKey, secret);
    }
}
