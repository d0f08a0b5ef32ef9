using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Production.Deploying;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Targets.Compose;
using RocketAspire.Production.Targets.Kubernetes;

namespace RocketAspire.Hosting.Publishing;

/// <summary>Makes the <see cref="PublishPlan"/> from the AppHost, the output folder and the target. It writes nothing.</summary>
/// <remarks>
/// It runs before Aspire reads a parameter, so that the services get the addresses and secrets of the files that are written.
/// </remarks>
/// <param name="nameServers">The parameter with which a user names a cluster that runs elsewhere.</param>
internal sealed class PublishPlanner(
    IResourceBuilder<RocketMQClusterResource> cluster, string nameServers, BeforeStartEvent start, DeploymentCache? cache)
{
    private readonly ClusterPublisher _publisher = ClusterPublisher.Of(cluster);
    private readonly DeployedApplication _application = DeployContext.ApplicationOf(cluster.ApplicationBuilder);
    private readonly PublishTarget? _environment = ApplicationEnvironment.Of(start.Model);
    private readonly bool _publishes = PublishStep.Publishes(cluster.Resource);

    public async Task<PublishPlan> PlanAsync(PipelineRun run, CancellationToken token)
    {
        try
        {
            var request = _publisher.BesideApplication(_environment);
            var isUsed = _publishes && IsReached(request) && !IsRunByUser();
            var site = isUsed ? SiteOf(request.Target, token) : null;
            run = run with { CanDeploy = site is not null && !_publisher.Choices.IsDeploymentOff };

            var contents = new ContentPlanner(cluster, run, site, cache);
            var place = await FoldersOf(run).ChooseAsync(request.GivenProject, contents.ReadTargetAsync).ConfigureAwait(false);
            if (!_publishes)
            {
                _publisher.KeepAccounts(place.Folder, cache);
                return new(run);
            }

            request = InFolder(request, place);
            var (deployed, writesLate) = await contents.PlanAsync(request, place).ConfigureAwait(false);
            var isLeftToUser = isUsed && site is null && request.Target != PublishTarget.Hosts;
            return new(run)
            {
                Folder = place.Folder,
                Content = deployed.Content,
                Reached = IsReached(request) ? deployed.Content : null,
                Target = site?.TargetOf(deployed),
                WritesLate = writesLate,
                FolderWarnings = WarningsOf(place, deployed),
                DeployWarning = isLeftToUser ? NotDeployedWarning(deployed) : null,
            };
        }
        catch (RocketMQSettingException e)
        {
            // Aspire's tool reports the failure of a step, so the step that writes the cluster throws it.
            return new(run) { Problem = _publishes ? e : null };
        }
    }

    private static List<string> WarningsOf(EnvironmentFolder place, DeployedCluster deployed)
    {
        List<string> warnings = [];
        if (place.Warning is not null) warnings.Add(place.Warning);
        if (place.Beside is null) return warnings;

        var shared = SharedParameters(deployed, place.Beside);
        if (shared.Count == 0) return warnings;
        warnings.Add($"{deployed.Application.Environment} has the same secrets as {place.Beside.Path}; give one environment other "
            + $"values of {string.Join(", ", shared)}");
        return warnings;
    }

    /// <summary>The parameters whose secrets have the same value in the other folder.</summary>
    private static List<string> SharedParameters(DeployedCluster deployed, FormerFolder other)
    {
        List<string> parameters = [];
        foreach (var (name, value) in deployed.Content.Secrets)
        {
            if (other.Secrets.GetValueOrDefault(name) != value) continue;
            if (deployed.SecretParameters.TryGetValue(name, out var parameter)) parameters.Add(parameter);
        }

        return parameters;
    }

    private static string NotDeployedWarning(DeployedCluster deployed)
    {
        var byHand = PublishedOutput.NextStepIn(deployed.Content.NextStep, deployed.Folder);
        return $"this environment doesn't deploy {deployed.Name}; the services need it to run, so {byHand}";
    }

    private bool IsRunByUser()
    {
        var configuration = (IConfigurationRoot)cluster.ApplicationBuilder.Configuration;
        var userSettings = configuration.Providers.Where(one => cache is null || !cache.Is(one));
        return ParameterKeys.LastValue(userSettings, nameServers) is not null;
    }

    private bool IsReached(PublishRequest request)
    {
        if (request.Target == PublishTarget.Hosts || request.AdvertisedHost is not null) return true;
        if (request.Target != _environment) return false;

        // Several clusters on one network have the same service names.
        var isOneOfSeveral = start.Model.Resources.OfType<RocketMQClusterResource>().Count() > 1;
        var isAmbiguous = request.Target == PublishTarget.Compose && isOneOfSeveral;
        return !isAmbiguous;
    }

    private DeploySite? SiteOf(PublishTarget target, CancellationToken token)
    {
        if (target != _environment) return null;
        var context = new DeployContext(start.Services, start.Model, step: null, token);
        if (target == PublishTarget.Compose) return new ComposeSite(context);
        return HelmEnvironment.ReachOneKubernetes(context.Environments) ? new KubernetesSite(context) : null;
    }

    private EnvironmentFolders FoldersOf(PipelineRun run)
    {
        var cacheFile = start.Services.GetRequiredService<IDeploymentStateManager>().StateFilePath;
        var path = PublishStep.PathOf(cluster.Resource, start.Services);
        return new(path, _application, UseOf(run), Path.GetDirectoryName(cacheFile));
    }

    private FolderUse UseOf(PipelineRun run)
    {
        if (run.Deploys) return FolderUse.Deploy;
        if (run.IsPublish || _publisher.Choices.IsDeploymentOff) return FolderUse.Publish;
        return FolderUse.Prepare;
    }

    private PublishRequest InFolder(PublishRequest request, EnvironmentFolder place)
    {
        var environment = place.Claims ? _application.Environment : null;
        var named = request with { Environment = environment, UsualProject = place.UsualProject };
        return named.Into(place.Folder);
    }
}
