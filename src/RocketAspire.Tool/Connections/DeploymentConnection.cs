using RocketAspire.Client;
using RocketAspire.Clusters.Access;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Accounts;
using RocketAspire.Production.Running;
using RocketAspire.Production.Targets;

namespace RocketAspire.Tool.Connections;

/// <summary>The account and the certificates for a published cluster. Those of its folder apply unless the user gives others.</summary>
internal static class DeploymentConnection
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    public static async Task<RocketMQClientOptions> OptionsAsync(
        Deployment deployment, ConnectionChoice choice, ToolHost host, CancellationToken token)
    {
        if (choice.Expect.Except(deployment.Record.Active.Select(static node => node.Group)).FirstOrDefault() is { } unknown)
            throw new ToolException(ToolExit.Unreachable, $"the folder's cluster has no broker group {unknown}; check --expect");

        var hasAccount = (choice.AccessKey ?? choice.SecretKey ?? host.Variable(ConnectionChoice.AccessKeyVariable)) is not null;
        if (hasAccount) return OptionsOf(deployment, choice, host);

        var secrets = deployment.Folder.Secrets;
        // The brokers of a cluster that is being opened demand the former account until they restart.
        var (key, secret) = secrets.ContainsKey(PublishedSecrets.KeyVariable)
            ? (PublishedSecrets.KeyVariable, PublishedSecrets.SecretVariable)
            : (PublishedSecrets.FormerKeyVariable, PublishedSecrets.FormerSecretVariable);
        var ofNodes = With(secrets.GetValueOrDefault(key), secrets.GetValueOrDefault(secret));
        var administrator = AccountSecrets.Find(secrets, ClusterAccess.Administrator);
        if (administrator is null || deployment.Record.Active.Any(static node => node.Broker?.HasUsers == true)) return ofNodes;

        // With ACL 1.0, only restarted brokers know a changed secret, so the command needs the account that has not changed.
        var ofAdministrator = With(ClusterAccess.Administrator, administrator);
        return await IsRefusedAsync(deployment, ofAdministrator, token) ? ofNodes : ofAdministrator;

        RocketMQClientOptions With(string? name, string? value) =>
            OptionsOf(deployment, choice with { AccessKey = name, SecretKey = value }, host);
    }

    private static async Task<bool> IsRefusedAsync(Deployment deployment, RocketMQClientOptions options, CancellationToken token)
    {
        var cluster = await RunningCluster.LookAsync(deployment, options, token);
        await using (cluster)
            return cluster.Nodes.Any(static one => one.Failure is { ExitCode: not ToolExit.Unreachable });
    }

    private static RocketMQClientOptions OptionsOf(Deployment deployment, ConnectionChoice choice, ToolHost host)
    {
        var nodes = deployment.Record.Active.ToList();
        var options = (choice with
        {
            NameServers = string.Join(';', nodes.Where(static node => node.IsNameServer).Select(static node => node.Address)),
            Tls = choice.Tls || nodes.Exists(static node => PublishedTls.IsSpokenBy(node.Settings)),
            // Tunnels and published ports reach a node under other names than its certificate has.
            TrustsAny = choice.NamesTrust,
            Timeout = choice.Timeout ?? RequestTimeout,
        }).ToOptions(host);
        if (options.Tls is not { } tls) return options;

        var folder = Path.Combine([deployment.Folder.Path, .. deployment.Record.Hosts.Intersect([nodes[0].Host]), PublishedTls.FolderName]);
        var ofServer = Path.Combine(folder, "server.cert.pem");
        var (certificate, key) = (Path.Combine(folder, "client.cert.pem"), Path.Combine(folder, "client.key.pem"));
        try
        {
            if (!choice.NamesTrust && File.Exists(ofServer)) tls = TlsClient.CheckingExactly(ofServer);
            return options with { Tls = File.Exists(key) ? tls.WithCertificate(certificate, key) : tls };
        }
        catch (InvalidDataException e)
        {
            throw new ToolException(ToolExit.Failed, e.Message + "; publish into the folder again", e);
        }
    }
}
