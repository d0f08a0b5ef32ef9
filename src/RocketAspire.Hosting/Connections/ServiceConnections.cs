using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace RocketAspire.Hosting.Connections;

/// <summary>
/// Adapts what <c>WithReference</c> passes to the service that gets it: its own account, and in a container the address of the proxy.
/// Aspire asks a resource for one connection string, the same for all services.
/// </summary>
internal static class ServiceConnections
{
    public static List<IResourceWithEnvironment> ServicesOf(IDistributedApplicationBuilder app, RocketMQClusterResource cluster) =>
        [.. app.Resources.OfType<IResourceWithEnvironment>().Where(resource => ReferencesOf(resource, cluster).Any())];

    /// <summary>A service that <c>AddDotnetProject</c> adds is no <see cref="ProjectResource"/>, but names its project too.</summary>
    public static bool IsDotnet(IResource service) => service is ProjectResource || service.Annotations.OfType<IProjectMetadata>().Any();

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
                // The AppHost may have replaced the cluster's connection string, for example by the address of the proxy.
                var areAll = !context.EnvironmentVariables.ContainsKey("ConnectionStrings__" + cluster.Name);
                if (account is not null) WarnOf(service, cluster, context.EnvironmentVariables.Values, areAll);
                foreach (var (name, value) in context.EnvironmentVariables.ToList()) context.EnvironmentVariables[name] = view.Adapt(value);
            });
            if (service is not IResourceWithArgs program) continue;
            app.CreateResourceBuilder(program).WithArgs(context =>
            {
                if (account is not null) WarnOf(service, cluster, context.Args, areAll: false);
                for (var i = 0; i < context.Args.Count; i++) context.Args[i] = view.Adapt(context.Args[i]);
            });
        }
    }

    /// <summary>
    /// Brokers need the rights before a service starts, and until then Aspire records only relationships. Names the differences between
    /// these and the connection strings that the service really gets.
    /// </summary>
    /// <param name="areAll">Whether the values contain all connection strings of the service.</param>
    internal static IEnumerable<string> DifferencesOf(
        IResource service, RocketMQClusterResource cluster, IEnumerable<object> values, bool areAll)
    {
        var targets = cluster.Declared.Prepend(cluster).Cast<IResourceWithConnectionString>()
            .ToLookup(static target => target.ConnectionStringExpression.ValueExpression);
        var (given, referred) = (values.SelectMany(TargetsIn).Distinct().ToList(), ReferencesOf(service, cluster).ToList());
        if (!referred.Contains(cluster))
        {
            return given.Where(target => target != cluster && !referred.Contains(target)).Select(target =>
                $"{service.Name} gets the connection string of {target.Name}, but its account has no right there; "
                + $"add WithReference({target.Name})");
        }

        return areAll && given.Count > 0 && !given.Contains(cluster)
            ? [$"{service.Name} may use all of {cluster.Name} only because of a relationship; "
                + $"remove WithReferenceRelationship({cluster.Name})"]
            : [];

        IEnumerable<IResource> TargetsIn(object value) => value switch
        {
            ConnectionStringReference reference => TargetsIn(reference.Resource),
            IResource target when target == cluster || cluster.Declared.Contains(target) => [target],
            ReferenceExpression expression => [.. targets[expression.ValueExpression], .. expression.ValueProviders.SelectMany(TargetsIn)],
            _ => [],
        };
    }

    private static void WarnOf(IResource service, RocketMQClusterResource cluster, IEnumerable<object> values, bool areAll)
    {
        foreach (var line in DifferencesOf(service, cluster, values, areAll)) cluster.Notices.Warn(line);
    }
}
