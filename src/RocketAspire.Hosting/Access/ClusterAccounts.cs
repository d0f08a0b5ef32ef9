using System.Security.Cryptography;
using System.Text;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Access;
using RocketAspire.Hosting.Connections;
using RocketAspire.Hosting.Settings;
using RocketAspire.Production.Publishing.Accounts;

namespace RocketAspire.Hosting.Access;

/// <summary>The accounts of a cluster with authentication. The secret of each is a parameter with a generated default.</summary>
internal sealed class ClusterAccounts
{
    private const int LongestResourceName = 64;

    private readonly IDistributedApplicationBuilder _app;
    private readonly RocketMQClusterResource _cluster;
    private readonly Dictionary<string, ParameterResource> _secrets = [];

    public ClusterAccounts(IResourceBuilder<RocketMQClusterResource> cluster)
    {
        (_app, _cluster) = (cluster.ApplicationBuilder, cluster.Resource);
        NodesSecret = SecretOf(AccountSecrets.Nodes);
        (Administrator, Shared) = (AccountOf(ClusterAccess.Administrator), AccountOf(ClusterAccess.Application));
    }

    public ParameterResource NodesSecret { get; }

    public ConnectionAccount Administrator { get; }

    /// <summary>The account in the connection strings that no service gets by a reference, such as those of a test.</summary>
    public ConnectionAccount Shared { get; }

    /// <summary>The secret of each account, with those of the services that the model has by now.</summary>
    public IReadOnlyDictionary<string, ParameterResource> Secrets
    {
        get
        {
            foreach (var service in ServiceConnections.ServicesOf(_app, _cluster)) Of(service);
            return _secrets;
        }
    }

    /// <summary>The name that Aspire's environments give the variable of a parameter.</summary>
    public static string VariableOf(ParameterResource parameter) => parameter.Name.ToUpperInvariant().Replace('-', '_');

    public ConnectionAccount Of(IResource service) => AccountOf(ClusterAccess.ServicePrefix + service.Name);

    public void Remove()
    {
        foreach (var secret in _secrets.Values) _app.Resources.Remove(secret);
    }

    /// <summary>Reads the secrets, and derives the rights of each service from its references.</summary>
    public ClusterAccess Resolve() => new(
        ValueOf(NodesSecret),
        [
            Declare(ClusterAccess.Administrator) with { IsAdministrator = true },
            Declare(ClusterAccess.Application) with { UsesAll = true },
            .. ServiceConnections.ServicesOf(_app, _cluster).Select(Declare),
        ]);

    private static string ValueOf(ParameterResource secret)
    {
        var value = ParameterValues.Read(ReferenceExpression.Create($"{secret}"));
        return ClusterAccess.WhyNoSecret(value) is { } why ? throw new RocketMQSettingException($"Parameters:{secret.Name}: {why}") : value;
    }

    private DeclaredAccount Declare(string name) => new(name, ValueOf(SecretOf(name)), VariableOf(SecretOf(name)));

    private DeclaredAccount Declare(IResource service)
    {
        var referred = ServiceConnections.ReferencesOf(service, _cluster).ToList();
        var groups = referred.OfType<RocketMQConsumerGroupResource>().Select(static group => group.Declaration).ToList();
        return Declare(ClusterAccess.ServicePrefix + service.Name) with
        {
            UsesAll = referred.Contains(_cluster),
            Sends = [.. referred.OfType<RocketMQTopicResource>().Select(static topic => topic.TopicName)],
            Reads = [.. groups.SelectMany(static group => group.Subscriptions).Select(static one => one.Topic).Distinct()],
            Groups = [.. groups.Select(static group => group.Name)],
        };
    }

    private ConnectionAccount AccountOf(string name) => ConnectionAccount.Of(name, SecretOf(name));

    private ParameterResource SecretOf(string account)
    {
        if (_secrets.TryGetValue(account, out var known)) return known;
        var name = $"{_cluster.Name}-{account}-secret";
        if (name.Length > LongestResourceName)
            name = $"{name[..54].TrimEnd('-')}-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)), 0, 4)}";
        var secret = ParameterResourceBuilderExtensions.CreateDefaultPasswordParameter(_app, name, special: false);
        _app.AddResource(secret).WithDescription($"The secret of the account {account} of {_cluster.Name}.");
        return _secrets[account] = secret;
    }
}
