using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Publishing;
using Microsoft.Extensions.Configuration;
using RocketAspire.Hosting.Connections;
using RocketAspire.Production.Publishing;

namespace RocketAspire.Hosting.Publishing;

/// <summary>
/// Gives a published application the addresses of its name servers as a parameter. The default is the cluster that is published with
/// the application, if the application can reach that cluster.
/// </summary>
internal static class PublishedConnection
{
    private const string Suffix = "-name-servers";
    private const string Description = "Name servers of the RocketMQ cluster that the application runs on: ip:port;ip:port.";

    public static ParameterResource Add(IResourceBuilder<RocketMQClusterResource> cluster)
    {
        var app = cluster.ApplicationBuilder;
        var nameServers = app.AddParameter(cluster.Resource.Name + Suffix)
            .WithDescription(Description + " PublishAsExisting names them in the AppHost instead.").Resource;
        cluster.Resource.Published = ReferenceExpression.Create($"{nameServers}");
        return nameServers;
    }

    /// <summary>Gives the parameter its default, and adds the other variables.</summary>
    /// <param name="reached">The published cluster, if the application reaches it.</param>
    public static void Complete(
        IResourceBuilder<RocketMQClusterResource> cluster, ParameterResource nameServers, PublishedCluster? reached, DeploymentCache? cache)
    {
        if (reached is null)
        {
            cache?.PreferUser(nameServers.Name);
        }
        else
        {
            cache?.Forget(nameServers.Name);
            nameServers.Default = new KnownValue(reached.NameServers);
            nameServers.Description = $"{Description} Default: the cluster that is published with the application{Condition(reached)}.";
        }

        var given = ParameterKeys.LastValue(((IConfigurationRoot)cluster.ApplicationBuilder.Configuration).Providers, nameServers.Name);
        AddProperties(cluster, given, reached, cache);
    }

    /// <summary>Removes the parameter, because the AppHost names an existing cluster.</summary>
    public static void Remove(IResourceBuilder<RocketMQClusterResource> cluster)
    {
        foreach (var parameter in cluster.Resource.Published?.ValueProviders.OfType<ParameterResource>() ?? [])
            cluster.ApplicationBuilder.Resources.Remove(parameter);
    }

    /// <summary>The other variables of a service. Each has a default, so that a deployment may give only the name servers.</summary>
    /// <param name="given">The name servers that the user gives.</param>
    /// <param name="reached">The published cluster, if the application reaches it.</param>
    private static void AddProperties(
        IResourceBuilder<RocketMQClusterResource> cluster, string? given, PublishedCluster? reached, DeploymentCache? cache)
    {
        var first = (given ?? reached?.NameServers ?? "").Split(';')[0];
        var colon = Math.Max(0, first.LastIndexOf(':'));
        // Another list of name servers belongs to another cluster, whose proxy isn't known.
        if (given is not null && given != reached?.NameServers) reached = null;
        Add("Host", "host", first[..colon], "The host of the first name server");
        Add("Port", "port", first[colon..].TrimStart(':'), "The port of the first name server");
        Add(ConnectionExpressions.ProxyEndpoint, "proxy-endpoint", reached?.Proxy, "The proxy for clients of RocketMQ 5");
        if (ClusterBuilder.Of(cluster).WantsProxyRemoting)
            Add(ConnectionExpressions.ProxyRemotingEndpoint, "proxy-remoting", reached?.ProxyRemoting, "The remoting port of the proxy");

        void Add(string property, string suffix, string? value, string description)
        {
            var (app, name) = (cluster.ApplicationBuilder, $"{cluster.Resource.Name}-{suffix}");
            // The application may have a parameter of this name for another purpose.
            if (app.Resources.Any(other => other.Name.Equals(name, StringComparison.OrdinalIgnoreCase))) name += "-of-cluster";
            cache?.Forget(name);
            var parameter = app.AddParameter(name, new KnownValue(value ?? ""))
                .WithDescription($"{description} of {cluster.Resource.Name}.");
            cluster.Resource.PublishedProperties.Add(new(property, ReferenceExpression.Create($"{parameter}")));
        }
    }

    private static string Condition(PublishedCluster content) => content.KnownIn switch
    {
        PublishTarget.Compose => $", for services on its network {content.Record!.Project}_default",
        PublishTarget.Kubernetes => $", in the namespace {content.Record!.Project}",
        _ => "",
    };

    private sealed class KnownValue(string value) : ParameterDefault
    {
        public override string GetDefaultValue() => value;

        public override void WriteToManifest(ManifestPublishingContext context) => context.Writer.WriteString("value", value);
    }
}
