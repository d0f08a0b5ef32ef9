using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Clusters.Publishing;
using RocketAspire.Clusters.Publishing.Records;
using RocketAspire.Hosting.Connections;
using RocketAspire.Hosting.Deploying;

// Aspire marks its pipeline API as experimental, so a later version may change it.
#pragma warning disable ASPIREPIPELINES002

namespace RocketAspire.Hosting.Publishing;

/// <summary>Makes the <see cref="PublishPlan"/> from the AppHost, the output folder and the target. It writes nothing.</summary>
/// <param name="nameServers">The parameter with which a user names a cluster that runs elsewhere.</param>
internal sealed class PublishPlanner(
    IResourceBuilder<RocketMQClusterResource> cluster, string nameServers, BeforeStartEvent start, DeploymentCache? cache)
{
    private readonly ClusterBuilder _builder = ClusterBuilder.Of(cluster);
    private readonly DeployedApplication _application = DeployedApplication.Of(cluster.ApplicationBuilder);
    private readonly PublishTarget? _environment = ApplicationEnvironment.Of(start.Model);
    private readonly AskedStep _asked = AskedStep.Of(start.Services, cluster.Resource);
    private DeploySite? _site;
    private bool _deploys;

    private IEnumerable<IConfigurationProvider> UserSettings =>
        ((IConfigurationRoot)cluster.ApplicationBuilder.Configuration).Providers.Where(one => cache?.Is(one) != true);

    private bool IsRunByUser => ParameterKeys.LastValue(UserSettings, nameServers) is not null;

    public async Task<PublishPlan> PlanAsync(CancellationToken token)
    {
        var publishes = PublishStep.Publishes(cluster.Resource);
        try
        {
            var request = _builder.BesideApplication(_environment);
            var isUsed = publishes && IsReached(request) && !IsRunByUser;
            _site = isUsed ? SiteOf(request.Target, token) : null;
            _deploys = _site is not null && _asked.Deploys && !_builder.Publishing.IsDeploymentOff;
            var folder = await ChooseFolderAsync(request).ConfigureAwait(false);
            if (publishes) return await PlanAsync(request, folder, isUsed).ConfigureAwait(false);
            _builder.KeepSecrets(folder.Folder, cache);
            return PublishPlan.Nothing;
        }
        catch (RocketMQSettingException e)
        {
            // Aspire's tool reports the failure of a step, so the step that writes the cluster throws it.
            return publishes ? new() { Problem = e, Deploys = _deploys } : PublishPlan.Nothing;
        }
    }

    private async Task<PublishPlan> PlanAsync(PublishRequest request, EnvironmentFolder place, bool isUsed)
    {
        var folder = place.Folder;
        request = (request with { Environment = place.Claims ? _application.Environment : null, UsualProject = place.UsualProject })
            .Into(folder);
        var state = _deploys || place.Beside is not null ? await ReadAsync(request.Project).ConfigureAwait(false) : null;
        var unknown = KeepSecrets(place, state);
        request = await FitToTargetAsync(request, state).ConfigureAwait(false);
        var (content, startsOver) = await MakeAsync(request, state, unknown).ConfigureAwait(false);
        var deployed = new DeployedCluster(cluster.Resource.Name, folder, content, _application)
        {
            Services = [.. ServiceConnections.ServicesOf(cluster.ApplicationBuilder, cluster.Resource).Select(static one => one.Name)],
            SecretParameters = KeptSecrets.ParametersOf(cluster.Resource),
            UnknownSecrets = unknown,
            StartsOver = startsOver,
        };
        var isLeftToUser = isUsed && _site is null && request.Target != PublishTarget.Hosts;
        var changesSecret = content.Secrets.Any(secret => folder.Secrets.GetValueOrDefault(secret.Name, secret.Value) != secret.Value);
        var byHand = PublishedOutput.NextStepIn(content.NextStep, folder.Path);
        return new()
        {
            Folder = folder,
            Content = content,
            IsReached = IsReached(request),
            Target = _site?.TargetOf(deployed),
            Deploys = _deploys,
            WritesLate = startsOver || (changesSecret && IsDeployedTo(state)),
            FolderWarnings = [.. WarningsOf(place, deployed)],
            DeployWarning =
                isLeftToUser ? $"this environment doesn't deploy {deployed.Name}; the services need it to run, so {byHand}" : null,
        };
    }

    private static IEnumerable<string> WarningsOf(EnvironmentFolder place, DeployedCluster deployed)
    {
        if (place.Warning is not null) yield return place.Warning;
        var shared = deployed.Content.Secrets.Where(secret => place.Beside?.Secrets.GetValueOrDefault(secret.Name) == secret.Value)
            .Select(secret => deployed.SecretParameters.GetValueOrDefault(secret.Name)).OfType<string>().ToList();
        if (shared.Count == 0) yield break;
        yield return $"{deployed.Application.Environment} has the same secrets as {place.Beside!.Path}; give one environment other "
            + $"values of {string.Join(", ", shared)}";
    }

    private bool IsReached(PublishRequest request)
    {
        if (request.Target == PublishTarget.Hosts || request.AdvertisedHost is not null) return true;
        // Several clusters on one network have the same service names.
        var isAmbiguous = request.Target == PublishTarget.Compose && start.Model.Resources.OfType<RocketMQClusterResource>().Count() > 1;
        return request.Target == _environment && !isAmbiguous;
    }

    private DeploySite? SiteOf(PublishTarget target, CancellationToken token)
    {
        if (target != _environment) return null;
        if (target == PublishTarget.Compose) return new ComposeSite(start.Services, token);
        List<IResource> environments = [.. start.Model.Resources.OfType<IComputeEnvironmentResource>()];
        return HelmEnvironment.ReachOneKubernetes(environments) ? new KubernetesSite(environments, start.Services, token) : null;
    }

    private Task<EnvironmentFolder> ChooseFolderAsync(PublishRequest request)
    {
        var cacheFolder = Path.GetDirectoryName(start.Services.GetRequiredService<IDeploymentStateManager>().StateFilePath);
        var use = _asked.IsPublish || _builder.Publishing.IsDeploymentOff ? FolderUse.Publish : FolderUse.Prepare;
        if (_deploys) use = FolderUse.Deploy;
        var folders = new EnvironmentFolders(PublishStep.PathOf(cluster.Resource, start.Services), _application, use, cacheFolder);
        return folders.ChooseAsync(request.GivenProject, ReadAsync);
    }

    private async Task<SiteState?> ReadAsync(string? project)
    {
        if (_site is null || project is null) return null;
        try
        {
            return await _site.ReadAsync(project).ConfigureAwait(false);
        }
        catch (RocketMQSettingException) when (!_deploys)
        {
            // A publish needs no target.
            return null;
        }
    }

    /// <summary>
    /// Up to 0.3.0, environments shared a folder, so this one's cache may have the other's secrets. They stay only where its cluster may
    /// run with them.
    /// </summary>
    /// <returns>The names of the secrets that this run generates, or takes from a source that may not know the cluster.</returns>
    private List<string> KeepSecrets(EnvironmentFolder place, SiteState? state)
    {
        var shared = (cluster.Resource.Accounts?.Secrets ?? [])
            .Where(secret => cache?.ValueOf(secret.Name) is { } value && place.Beside?.Secrets.Values.Contains(value) == true).ToList();
        var hasNoCluster = state is { HasCluster: false } || (state is { Owner: not null } && !IsOwn(state));
        if (hasNoCluster && !_builder.Publishing.IsDeploymentOff)
        {
            foreach (var secret in shared) cache!.Forget(secret.Name);
            shared.Clear();
        }

        var known = shared.Select(secret => KeptSecrets.VariableOf(cluster.Resource, secret)).Concat(place.Folder.EditedSecrets.Keys);
        return [.. _builder.KeepSecrets(place.Folder, cache).Except(known)];
    }

    private bool IsOwn(SiteState state) => state.Owner is { } owner && _application.Owns(owner);

    /// <summary>Whether this run deploys where an earlier one has. Without that mark, an empty target may just be the wrong one.</summary>
    private bool IsDeployedTo(SiteState? state) => _deploys && state is not null && IsOwn(state);

    private async Task<PublishRequest> FitToTargetAsync(PublishRequest request, SiteState? state)
    {
        if (_site is null || request.Target != PublishTarget.Compose) return request;
        // A plain `docker compose up` would recreate all nodes of a folder that its user starts, so that one keeps its mounts.
        if (!_deploys)
        {
            var mayDeploy = !_asked.OnlyWrites && !_builder.Publishing.IsDeploymentOff;
            return mayDeploy && request.Former.Record is null ? request with { CarriesFiles = true } : request;
        }

        if (state is not { HasCluster: true, Owner: null }) request = request with { CarriesFiles = true };
        var mayChoose = request.BrokerCpus is null && state?.HealthyNodes == 0;
        return mayChoose && await _site.HasOneProcessorAsync().ConfigureAwait(false) ? request with { BrokerCpus = 1 } : request;
    }

    /// <summary>The record protects a cluster's messages. Without any, it would only keep the user from repairing the cluster.</summary>
    private async Task<(PublishedCluster Content, bool StartsOver)> MakeAsync(
        PublishRequest request, SiteState? state, List<string> unknown)
    {
        if (!IsDeployedTo(state) || request.Former.Record is not { } record || record.Secrets.Intersect(unknown).Any())
            return (_builder.Publish(request), false);

        try
        {
            var renewed = _builder.Publish(request);
            var isRepair = state!.HealthyNodes < record.Active.Count() && RecordFile.Write(renewed.Record!) != RecordFile.Write(record);
            if (!isRepair || !await _site!.HoldsNoMessagesAsync(request.Former).ConfigureAwait(false)) return (renewed, false);
        }
        catch (RocketMQSettingException)
        {
            if (!await _site!.HoldsNoMessagesAsync(request.Former).ConfigureAwait(false)) throw;
        }

        return (_builder.Publish(request.StartingOver()), true);
    }
}
