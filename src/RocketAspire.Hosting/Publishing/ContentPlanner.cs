using System.Diagnostics.CodeAnalysis;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Hosting.Connections;
using RocketAspire.Production.Deploying;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Hosting.Publishing;

/// <summary>Plans the files and secrets of a cluster so that they fit what its target has. It writes nothing.</summary>
/// <remarks>
/// It ignores the record only if the target has this application's marker and no message. A message can arrive while the images are built,
/// so <c>CheckedTarget</c> stops the nodes and checks again before it removes them.
/// </remarks>
/// <param name="site">Null when the application's environment can't start the cluster.</param>
internal sealed class ContentPlanner(
    IResourceBuilder<RocketMQClusterResource> cluster, PipelineRun run, DeploySite? site, DeploymentCache? cache)
{
    private readonly ClusterPublisher _publisher = ClusterPublisher.Of(cluster);
    private readonly DeployedApplication _application = DeployContext.ApplicationOf(cluster.ApplicationBuilder);

    /// <returns>The cluster, and the value of <see cref="PublishPlan.WritesLate"/>.</returns>
    public async Task<(DeployedCluster Cluster, bool WritesLate)> PlanAsync(PublishRequest request, EnvironmentFolder place)
    {
        request = _publisher.ChooseAccounts(request);
        var needsTarget = run.Deploys || place.Beside is not null;
        var state = needsTarget ? await ReadTargetAsync(request.Project).ConfigureAwait(false) : null;
        var unknownSecrets = KeepSecrets(place, state);
        var fitted = await FitToTargetAsync(request, state).ConfigureAwait(false);
        var (content, startsOver) = await MakeAsync(fitted, state, unknownSecrets).ConfigureAwait(false);

        var services = ServiceConnections.ServicesOf(cluster.ApplicationBuilder, cluster.Resource);
        var deployed = new DeployedCluster(cluster.Resource.Name, place.Folder, content, _application)
        {
            Services = services.ConvertAll(static service => service.Name),
            SecretParameters = KeptSecrets.ParametersOf(cluster.Resource),
            UnknownSecrets = unknownSecrets,
            StartsOver = startsOver,
        };
        var replacesDeployedSecret = IsRedeployment(state) && content.Secrets.Any(place.Folder.HasOther);
        return (deployed, startsOver || replacesDeployedSecret);
    }

    /// <returns>Null when it isn't known what the target has in this project.</returns>
    public async Task<SiteState?> ReadTargetAsync(string? project)
    {
        if (site is null || project is null) return null;
        try
        {
            return await site.ReadAsync(project).ConfigureAwait(false);
        }
        catch (RocketMQSettingException) when (!run.Deploys)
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
        var forgetsShared = HasNoOwnCluster(state) && !_publisher.Choices.IsDeploymentOff;
        List<string> known = [.. place.Folder.EditedSecrets.Keys];
        foreach (var secret in CachedSecretsOf(place.Beside))
        {
            if (forgetsShared) cache?.Forget(secret.Name);
            else known.Add(KeptSecrets.VariableOf(cluster.Resource, secret));
        }

        var notChosen = _publisher.KeepSecrets(place.Folder, cache);
        return [.. notChosen.Except(known)];
    }

    /// <summary>The secrets whose values in this environment's cache are also in the other folder.</summary>
    private List<ParameterResource> CachedSecretsOf(FormerFolder? other)
    {
        if (other is null || cache is null) return [];
        List<ParameterResource> shared = [];
        foreach (var secret in cluster.Resource.Accounts?.Secrets.Values ?? [])
        {
            var cached = cache.ValueOf(secret.Name);
            if (cached is not null && other.Secrets.Values.Contains(cached)) shared.Add(secret);
        }

        return shared;
    }

    private bool HasNoOwnCluster(SiteState? state)
    {
        if (state is null) return false;
        var isOfAnother = state.Owner is not null && !_application.Owns(state.Owner);
        return !state.HasCluster || isOfAnother;
    }

    /// <summary>Whether this run deploys where an earlier one has. Without that mark, an empty target may just be the wrong one.</summary>
    private bool IsRedeployment([NotNullWhen(true)] SiteState? state)
    {
        if (!run.Deploys || state?.Owner is null) return false;
        return _application.Owns(state.Owner);
    }

    private async Task<PublishRequest> FitToTargetAsync(PublishRequest request, SiteState? state)
    {
        if (site is null || request.Target != PublishTarget.Compose) return request;
        if (CarriesFiles(request, state)) request = request with { CarriesFiles = true };

        var mayChooseProcessors = run.Deploys && request.BrokerCpus is null && state?.HealthyNodes == 0;
        if (!mayChooseProcessors) return request;
        var hasOneProcessor = await site.HasOneProcessorAsync().ConfigureAwait(false);
        return hasOneProcessor ? request with { BrokerCpus = 1 } : request;
    }

    /// <summary>A folder that its user starts keeps its mounts, or a plain <c>docker compose up</c> would recreate all nodes.</summary>
    private bool CarriesFiles(PublishRequest request, SiteState? state)
    {
        var isNewFolder = request.Former.Record is null;
        if (!run.Deploys) return run.MayDeploy && isNewFolder;

        var wasStartedByUser = state is { HasCluster: true, Owner: null };
        return !wasStartedByUser;
    }

    /// <summary>The record protects a cluster's messages. Without any, it would only keep the user from repairing the cluster.</summary>
    private async Task<(PublishedCluster Content, bool StartsOver)> MakeAsync(
        PublishRequest request, SiteState? state, List<string> unknownSecrets)
    {
        var record = request.Former.Record;
        if (site is null || record is null || !IsRedeployment(state)) return (_publisher.Publish(request), false);
        var lacksRecordedSecret = record.Secrets.Intersect(unknownSecrets).Any();
        if (lacksRecordedSecret) return (_publisher.Publish(request), false);

        try
        {
            var renewed = _publisher.Publish(request);
            var lacksNodes = state.HealthyNodes < record.Active.Count();
            var isRepair = lacksNodes && RecordFile.Write(renewed.Record!) != RecordFile.Write(record);
            if (!isRepair) return (renewed, false);

            var isEmpty = await site.HoldsNoMessagesAsync(request.Former).ConfigureAwait(false);
            if (!isEmpty) return (renewed, false);
        }
        catch (RocketMQSettingException)
        {
            var isEmpty = await site.HoldsNoMessagesAsync(request.Former).ConfigureAwait(false);
            if (!isEmpty) throw;
        }

        return (_publisher.Publish(request.StartingOver()), true);
    }
}
