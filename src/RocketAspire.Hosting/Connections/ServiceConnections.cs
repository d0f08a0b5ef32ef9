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

    /// <summary>Call it when the model is complete, so that its callbacks run after those of the references.</summary>
    public static void Adapt(IDistributedApplicationBuilder app, RocketMQClusterResource cluster)
    {
        foreach (var service in ServicesOf(app, cluster))
        {
            var account = cluster.Existing is null ? cluster.Accounts?.Of(service) : null;
            var addresses = ContainerClients.AddressesFor(service, cluster);
            if (account is null && addresses.Count == 0) continue;
            var view = new ServiceView(cluster, account, addresses);
            app.CreateResourceBuilder(service).WithEnvironment(context =>
            {
                foreach (var (name, value) in context.EnvironmentVariables.ToList()) context.EnvironmentVariables[name] = view.Adapt(value);
            });
            if (service is not IResourceWithArgs program) continue;
            app.CreateResourceBuilder(program).WithArgs(context =>
            {
                for (var i = 0; i < context.Args.Count; i++) context.Args[i] = view.Adapt(context.Args[i]);
            });
        }
    }
}
