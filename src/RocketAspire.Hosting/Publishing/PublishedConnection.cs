using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Publishing;
using Microsoft.Extensions.Configuration;
using RocketAspire.Clusters.Publishing;
using RocketAspire.Hosting.Connections;

namespace RocketAspire.Hosting.Publishing;

/// <summary>
/// Gives a published application the addresses of its name servers as a parameter. The default is the cluster that is published with
/// the application, if the application can reach that cluster.
/// </summary>
internal static class PublishedConnection
{
    private const string Suffix = "-name-servers";
    private const string Description = "Name servers of the RocketMQ cluster that the application runs on: ip:port;ip:port.";

    /// <returns>The parameter.</returns>
    public static ParameterResource Attach(IResourceBuilder<RocketMQClusterResource> cluster, ClusterBuilder plan, DeployStep deployment)
    {
        var app = cluster.ApplicationBuilder;
        var nameServers = app.AddParameter(cluster.Resource.Name + Suffix)
            .WithDescription(Description + " PublishAsExisting names them in the AppHost instead.").Resource;
        cluster.Resource.Published = ReferenceExpression.Create($"{nameServers}");
        // At this event the cluster and its environment are complete, and nothing has read the parameter yet.
        app.Eventing.Subscribe<BeforeStartEvent>(async (e, token) =>
        {
            if (cluster.Resource.Existing is not null) return;
            var cache = await DeploymentCache.FindAsync(app.Configuration, e.Services, token).ConfigureAwait(false);
            var reached = Suggest(cluster.Resource, nameServers, plan, e, cache);
            if (reached is null) cache?.PreferUser(nameServers.Name);
            else cache?.Forget(nameServers.Name);
            var given = ParameterKeys.LastValue(((IConfigurationRoot)app.Configuration).Providers, nameServers.Name);
            AddProperties(cluster, given, reached, cache);
            // Given name servers belong to a cluster that the user runs.
            if (reached is null || given is not null) return;
            var folder = PublishStep.FolderOf(cluster.Resource, e.Services);
            deployment.Plan(e.Model, folder, reached, plan.KeepSecrets(folder));
        });
        return nameServers;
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

    /// <returns>The published cluster, if it has become the default.</returns>
    private static PublishedCluster? Suggest(
        RocketMQClusterResource cluster, ParameterResource nameServers, ClusterBuilder plan, BeforeStartEvent start, DeploymentCache? cache)
    {
        var (model, environment) = (start.Model, ApplicationEnvironment.Of(start.Model));
        PublishedCluster content;
        try
        {
            var folder = PublishStep.FolderOf(cluster, start.Services);
            plan.KeepSecrets(folder, cache);
            if (!PublishStep.Publishes(cluster)) return null;
            content = plan.BesideApplication(environment, folder);
        }
        catch (RocketMQSettingException)
        {
            // The step that writes the cluster tells the reason.
            return null;
        }

        if (content.KnownIn is { } place && place != environment) return null;
        // Several clusters on one network have the same service names, so no default would be right.
        if (content.KnownIn == PublishTarget.Compose && model.Resources.OfType<RocketMQClusterResource>().Count() > 1) return null;
        nameServers.Default = new KnownValue(content.NameServers);
        nameServers.Description = $"{Description} Default: the cluster that is published with the application{Condition(content)}.";
        return content;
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
