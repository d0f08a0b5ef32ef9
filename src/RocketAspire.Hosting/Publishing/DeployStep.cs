using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using RocketAspire.Clusters.Publishing;
using RocketAspire.Clusters.Publishing.Records;
using RocketAspire.Hosting.Connections;
using RocketAspire.Hosting.Deploying;

// Aspire marks its pipeline API as experimental, so a later version may change it.
#pragma warning disable ASPIREPIPELINES001

namespace RocketAspire.Hosting.Publishing;

/// <summary>The step of <c>aspire deploy</c> that deploys a cluster, before any environment deploys the services.</summary>
internal sealed class DeployStep(IResourceBuilder<RocketMQClusterResource> cluster)
{
    private DeployTarget? _target;
    private string? _warning;
    private string? _derived;

    private string Name => "deploy-" + cluster.Resource.Name;

    /// <summary>Whether <c>aspire deploy</c> would deploy the cluster.</summary>
    public bool CanDeploy => IsOn && _target is not null;

    private bool IsOn => PublishStep.Publishes(cluster.Resource) && !ClusterBuilder.Of(cluster).Publishing.IsDeploymentOff;

    public void Attach(ParameterResource nameServers)
    {
        cluster.WithPipelineStepFactory(
            Name,
            context => RunAsync(context, nameServers),
            dependsOn: [WellKnownPipelineSteps.Publish, WellKnownPipelineSteps.DeployPrereq],
            requiredBy: [WellKnownPipelineSteps.Deploy],
            description: $"Starts the RocketMQ cluster {cluster.Resource.Name} with Docker Compose or on Kubernetes, and sets it up.");
        cluster.WithPipelineStepFactory(
            "keep-" + cluster.Resource.Name,
            ReportKeptAsync,
            requiredBy: [WellKnownPipelineSteps.Destroy],
            description: $"Reports that the RocketMQ cluster {cluster.Resource.Name} stays with its messages.");
        cluster.WithPipelineConfiguration(context =>
        {
            if (!PublishStep.Publishes(cluster.Resource)) return;
            var ofEnvironments = context.Model.Resources.OfType<IComputeEnvironmentResource>().SelectMany(context.GetSteps);
            foreach (var step in ofEnvironments.Where(static step => step.RequiredBySteps.Contains(WellKnownPipelineSteps.Deploy)))
                step.DependsOn(Name);
        });
    }

    /// <summary>Chooses the target of a cluster whose addresses the services get. A cluster on hosts has none.</summary>
    /// <param name="unchosen">The variables of the secrets that no parameter gives.</param>
    public void Plan(DistributedApplicationModel model, FormerFolder folder, PublishedCluster content, IEnumerable<string> unchosen)
    {
        var record = content.Record!;
        _derived = content.NameServers;
        if (record.Target == PublishTarget.Hosts) return;
        var parameters = KeptSecrets.ParametersOf(cluster.Resource);
        var deployed = new DeployedCluster(
            cluster.Resource.Name,
            folder,
            record,
            [.. unchosen.Except(folder.EditedSecrets.Keys).Select(name => parameters[name])],
            [.. ServiceConnections.ServicesOf(cluster.ApplicationBuilder, cluster.Resource).Select(static service => service.Name)])
        {
            Application = DeployedApplication.Of(cluster.ApplicationBuilder),
            NodesSecret = cluster.Resource.Accounts?.Resolve().NodesSecret,
        };
        List<IResource> environments = [.. model.Resources.OfType<IComputeEnvironmentResource>()];
        var isOneKubernetes = environments.TrueForAll(HelmEnvironment.IsPlain)
            && environments.DistinctBy(HelmEnvironment.KubeConfigOf).Count() == 1;
        _target = ApplicationEnvironment.Of(model) != record.Target ? null
            : record.Target == PublishTarget.Compose ? new ComposeTarget(deployed, needsNetwork: content.KnownIn is not null)
            : isOneKubernetes ? new KubernetesTarget(deployed, environments)
            : null;
        if (_target is null)
        {
            _warning = $"this environment doesn't deploy {deployed.Name}; the services need it to run, so "
                + PublishedOutput.NextStepIn(content.NextStep, folder.Path);
        }
    }

    /// <summary>Whether this run of the pipeline is known to reach the step, and the step deploys the cluster.</summary>
    public bool Follows(PipelineStepContext context)
    {
        var asked = context.Services.GetRequiredService<IOptions<PipelineOptions>>().Value.Step;
        return CanDeploy && (asked == WellKnownPipelineSteps.Deploy || asked == Name);
    }

    /// <summary>A refused deployment must leave no folder with new secrets, which the next one would take for the cluster's.</summary>
    public Task CheckBeforePublishAsync(PipelineStepContext context) =>
        Follows(context) ? _target!.CheckAsync(context) : Task.CompletedTask;

    private async Task RunAsync(PipelineStepContext context, ParameterResource nameServers)
    {
        if (_derived is not null) await DeploymentCache.NoteDerivedAsync(context, nameServers.Name, _derived).ConfigureAwait(false);
        if (_target is not null && cluster.Resource.Accounts is not null) IgnoreRules.ForServiceSecrets(_target.Folder);
        if (!IsOn)
        {
            if (_target is not null) await _target.AdmitServicesAsync(context).ConfigureAwait(false);
            return;
        }

        if (_warning is not null) await DeployTarget.WarnAsync(context, _warning).ConfigureAwait(false);
        if (_target is null)
        {
            var hasServices = ServiceConnections.ServicesOf(cluster.ApplicationBuilder, cluster.Resource).Any();
            if (hasServices) await DemandValueAsync(nameServers, context.CancellationToken).ConfigureAwait(false);
            return;
        }

        await _target.CheckAsync(context).ConfigureAwait(false);
        await _target.DeployAsync(context).ConfigureAwait(false);
    }

    private Task ReportKeptAsync(PipelineStepContext context)
    {
        if (CanDeploy) context.Summary.Add(cluster.Resource.Name, $"aspire destroy keeps {_target!.Place} with its nodes and messages");
        return Task.CompletedTask;
    }

    private async Task DemandValueAsync(ParameterResource nameServers, CancellationToken token)
    {
        try
        {
            await nameServers.GetValueAsync(token).ConfigureAwait(false);
        }
        catch (MissingParameterValueException)
        {
            var isOneOfSeveral = cluster.ApplicationBuilder.Resources.OfType<RocketMQClusterResource>().Count() > 1;
            throw new RocketMQSettingException(
                $"the services of this environment can't reach {cluster.Resource.Name}; name a cluster that runs with PublishAsExisting, "
                + $"or give its name servers as Parameters__{nameServers.Name.Replace('-', '_')}"
                + (isOneOfSeveral ? ". With Docker Compose, several clusters need RocketMQ:Host, an address of the machine" : ""));
        }
    }
}
