using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

// Aspire marks its pipeline API as experimental, so a later version may change it.
#pragma warning disable ASPIREPIPELINES001

namespace RocketAspire.Hosting.Deploying;

/// <summary>
/// Finds the services of earlier deployments. Aspire names their Compose project after the environment's resource and the AppHost's path.
/// So staging replaces the services of production, and another checkout starts a second set.
/// </summary>
/// <param name="services">The names of the resources that refer to the cluster.</param>
internal sealed class ComposeServices(PipelineStepContext context, ComposeSite site, IReadOnlyList<string> services)
{
    private const string Prefix = "aspire-";

    private IEnumerable<string> OwnProjects
    {
        get
        {
            var hash = context.Services.GetRequiredService<IConfiguration>()["AppHost:PathSha256"];
            var suffix = hash is { Length: >= 8 } ? "-" + hash[..8] : "";
            return context.Model.Resources.OfType<IComputeEnvironmentResource>()
                .Select(environment => $"{Prefix}{environment.Name}{suffix}".ToLowerInvariant());
        }
    }

    /// <param name="own">The environment of this deployment.</param>
    /// <exception cref="RocketMQSettingException">Aspire would replace the services of another environment.</exception>
    public async Task DemandOwnAsync(string own)
    {
        var engine = await site.EngineAsync().ConfigureAwait(false);
        foreach (var project in OwnProjects)
        {
            var containers = await site.ContainersAsync(project).ConfigureAwait(false);
            foreach (var container in containers.Where(one => one.Project == project && IsService(one)))
            {
                var environment = await EnvironmentOfAsync(container).ConfigureAwait(false);
                if (environment is null || environment == own) continue;
                throw new RocketMQSettingException(
                    $"Aspire would replace the services of {environment} in the Compose project {project}; deploy {own} to another "
                    + "machine, or give it its own name in the AppHost: AddDockerComposeEnvironment("
                    + $"builder.Environment.EnvironmentName.ToLowerInvariant() == \"{own}\" ? \"{own}\" : \"{NameIn(project)}\"). "
                    + $"If {environment} no longer needs those services, run {engine} compose -p {project} down instead");
            }
        }
    }

    public async Task WarnOfSecondSetsAsync(DeployedCluster cluster)
    {
        var engine = await site.EngineAsync().ConfigureAwait(false);
        var all = await site.ContainersAsync(null).ConfigureAwait(false);
        var others = all.Where(one =>
            one.Project?.StartsWith(Prefix, StringComparison.Ordinal) == true && !OwnProjects.Contains(one.Project));
        foreach (var set in others.Where(one => one.IsRunning && Uses(one, cluster)).GroupBy(static one => one.Project))
        {
            // A project without any of these services is another application on the same cluster.
            if (!set.Any(IsService)) continue;
            var names = string.Join(", ", set.Select(static one => one.Service).Distinct().Order(StringComparer.Ordinal));
            await DeployTarget.WarnAsync(context,
                $"a second set of services keeps running on {cluster.Name}, in the same consumer groups: {names} from "
                + $"{set.First().Folder}; if that is an earlier checkout of this AppHost, run {engine} compose -p {set.Key} down. "
                + "Aspire gives each path its own services and volumes, so always deploy from the same one").ConfigureAwait(false);
        }
    }

    private string NameIn(string project) =>
        context.Model.Resources.OfType<IComputeEnvironmentResource>().Zip(OwnProjects).First(pair => pair.Second == project).First.Name;

    private bool IsService(ComposeContainer container) => services.Contains(container.Service, StringComparer.OrdinalIgnoreCase);

    private static bool Uses(ComposeContainer container, DeployedCluster cluster) => cluster.Content.KnownIn is null
        ? container.Variables.Values.Any(value => value.Contains(cluster.Content.NameServers.Split(';')[0], StringComparison.Ordinal))
        : container.Networks.Contains(cluster.Project + ComposeNetworks.Suffix);

    /// <summary>Aspire names its file of variables after the environment. Without that label, the owner of the cluster tells it.</summary>
    private async Task<string?> EnvironmentOfAsync(ComposeContainer container)
    {
        const string File = ".env.";
        if (container.EnvironmentFile?.Split('/', '\\')[^1] is { } name && name.StartsWith(File, StringComparison.Ordinal))
            return name[File.Length..].ToLowerInvariant();
        foreach (var network in container.Networks.Where(static one => one.EndsWith(ComposeNetworks.Suffix, StringComparison.Ordinal)))
        {
            var owner = await site.OwnerAsync(network[..^ComposeNetworks.Suffix.Length]).ConfigureAwait(false);
            if (owner is not null) return DeployedApplication.EnvironmentOf(owner);
        }

        return null;
    }
}
