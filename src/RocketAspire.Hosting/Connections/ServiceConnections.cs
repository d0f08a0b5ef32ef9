using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace RocketAspire.Hosting.Connections;

/// <summary>
/// Adapts what <c>WithReference</c> passes to the service that gets it: its own account, and in a container the address of the proxy.
/// Aspire asks a resource for one connection string, the same for all services.
/// </summary>
internal static class ServiceConnections
{
    /// <summary>The resources that refer to the cluster, or to one of its topics or groups.</summary>
    public static List<IResourceWithEnvironment> ServicesOf(IDistributedApplicationBuilder app, RocketMQClusterResource cluster) =>
        [.. app.Resources.OfType<IResourceWithEnvironment>().Where(resource => ReferencesOf(resource, cluster).Any())];

    public static IEnumerable<IResource> ReferencesOf(IResource service, RocketMQClusterResource cluster) => service.Annotations
        .OfType<ResourceRelationshipAnnotation>().Where(static relation => relation.Type == "Reference")
        .Select(static relation => relation.Resource).Where(target => target == cluster || cluster.Declared.Contains(target)).Distinct();

    /// <summary>Call it when the model is complete, so that its callback runs after those of the references.</summary>
    public static void Adapt(IDistributedApplicationBuilder app, RocketMQClusterResource cluster)
    {
        foreach (var service in ServicesOf(app, cluster))
        {
            var account = cluster.Existing is null ? cluster.Accounts?.Of(service) : null;
            var proxy = ContainerClients.ProxyFor(service, cluster);
            if (account is null && proxy is null) continue;
            app.CreateResourceBuilder(service).WithEnvironment(context =>
            {
                var variables = context.EnvironmentVariables;
                foreach (var (name, value) in variables.ToList()) variables[name] = Adapted(value, cluster, account, proxy);
            });
        }
    }

    private static object Adapted(object value, RocketMQClusterResource cluster, ConnectionAccount? account, ReferenceExpression? proxy) =>
        value switch
        {
            ConnectionStringReference { Resource: var target } when target == cluster || cluster.Declared.Contains(target) =>
                ConnectionExpressions.WithKeys(cluster, (target as IDeclaredResource)?.Keys ?? [], account, proxy),
            _ when account is not null && ReferenceEquals(value, cluster.Account!.Name) => account.Name,
            _ when account is not null && ReferenceEquals(value, cluster.Account!.Secret) => account.Secret,
            ReferenceExpression list when list.ValueExpression == ConnectionExpressions.NameServers(cluster).ValueExpression => proxy ?? list,
            _ => value,
        };
}
