using RocketAspire.Hosting;
using RocketAspire.Production.Deploying;

namespace RocketAspire.Production.Targets.Compose;

/// <summary>
/// Finds the services of earlier deployments. Aspire names their Compose project after the environment's resource and the AppHost's path.
/// So staging replaces the services of production, and another checkout starts a second set.
/// </summary>
/// <remarks>A deployment relies on that name.</remarks>
/// <param name="services">The names of the resources that refer to the cluster.</param>
internal sealed class ComposeServices(IDeployContext context, ComposeSite site, IReadOnlyList<string> services)
{
    private const string Prefix = "aspire-";

    /// <param name="own">The environment of this deployment.</param>
    /// <exception cref="RocketMQSettingException">Aspire would replace the services of another environment.</exception>
    public async Task DemandOwnAsync(string own)
    {
        var engine = await site.EngineAsync().ConfigureAwait(false);
        foreach (var (resource, project) in context.ComposeProjects)
        {
            var containers = await site.ContainersAsync(project).ConfigureAwait(false);
            foreach (var container in containers.Where(one => one.Project == project && IsService(one)))
            {
                var environment = await EnvironmentOfAsync(container).ConfigureAwait(false);
                if (environment is null || environment == own) continue;
                throw new RocketMQSettingException(
                    $"Aspire would replace the services of {environment} in the Compose project {project}; deploy {own} to another "
                    + "machine, or give it its own name in the AppHost: AddDockerComposeEnvironment("
                    + $"builder.Environment.EnvironmentName.ToLowerInvariant() == \"{own}\" ? \"{own}\" : \"{resource}\"). "
                    + $"If {environment} no longer needs those services, run {engine} compose -p {project} down instead");
            }
        }
    }

    public async Task WarnOfSecondSetsAsync(DeployedCluster cluster)
    {
        var engine = await site.EngineAsync().ConfigureAwait(false);
        var all = await site.ContainersAsync(null).ConfigureAwait(false);
        var users = all.Where(one => IsOfOtherAspireProject(one) && one.IsRunning && Uses(one, cluster));
        foreach (var set in users.GroupBy(static one => one.Project))
        {
            // A project without any of these services is another application on the same cluster.
            if (!set.Any(IsService)) continue;
            context.Warn(
                $"a second set of services keeps running on {cluster.Name}, in the same consumer groups: "
                + $"{string.Join(", ", ComposeState.ServicesOf(set))} from "
                + $"{set.First().Folder}; if that is an earlier checkout of this AppHost, run {engine} compose -p {set.Key} down. "
                + "Aspire gives each path its own services and volumes, so always deploy from the same one");
        }
    }

    private static bool Uses(ComposeContainer container, DeployedCluster cluster)
    {
        if (cluster.Content.KnownIn is not null) return container.Networks.Contains(cluster.Project + ComposeNetworks.Suffix);
        var firstNameServer = cluster.Content.NameServers.Split(';')[0];
        return container.Variables.Values.Any(value => value.Contains(firstNameServer, StringComparison.Ordinal));
    }

    private bool IsOfOtherAspireProject(ComposeContainer container)
    {
        if (container.Project is null || !container.Project.StartsWith(Prefix, StringComparison.Ordinal)) return false;
        return context.ComposeProjects.All(own => own.Name != container.Project);
    }

    private bool IsService(ComposeContainer container) => services.Contains(container.Service, StringComparer.OrdinalIgnoreCase);

    /// <summary>Aspire names its file of variables after the environment. Without that label, the owner of the cluster tells it.</summary>
    private async Task<string?> EnvironmentOfAsync(ComposeContainer container)
    {
        const string File = ".env.";
        var name = container.EnvironmentFile?.Split('/', '\\')[^1] ?? "";
        if (name.StartsWith(File, StringComparison.Ordinal)) return name[File.Length..].ToLowerInvariant();

        foreach (var network in container.Networks.Where(static one => one.EndsWith(ComposeNetworks.Suffix, StringComparison.Ordinal)))
        {
            var owner = await site.OwnerAsync(network[..^ComposeNetworks.Suffix.Length]).ConfigureAwait(false);
            if (owner is not null) return DeployedApplication.EnvironmentOf(owner);
        }

        return null;
    }
}
