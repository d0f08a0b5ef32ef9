using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;

// Aspire marks its pipeline API as experimental, so a later version may change it.
#pragma warning disable ASPIREPIPELINES001

namespace RocketAspire.Hosting.Publishing;

/// <summary>Adds the steps of a cluster to Aspire's pipeline, and passes them the plan.</summary>
internal sealed class ClusterPipeline
{
    private readonly IResourceBuilder<RocketMQClusterResource> _cluster;
    private readonly ParameterResource _nameServers;
    private PublishPlan _plan = PublishPlan.Nothing;
    private bool _includesDeployment;
    private bool _includesFinish;

    private ClusterPipeline(IResourceBuilder<RocketMQClusterResource> cluster) =>
        (_cluster, _nameServers) = (cluster, PublishedConnection.Add(cluster));

    private string Name => _cluster.Resource.Name;

    private PublishStep Publishing => new(_cluster, _nameServers, _plan);

    private DeployStep Deployment => new(_cluster, _nameServers, _plan);

    public static IResourceBuilder<RocketMQClusterResource> Attach(IResourceBuilder<RocketMQClusterResource> cluster)
    {
        var pipeline = new ClusterPipeline(cluster);
        // At this event the cluster and its environment are complete, and nothing has read a parameter yet.
        cluster.ApplicationBuilder.Eventing.Subscribe<BeforeStartEvent>(pipeline.PlanAsync);
        return pipeline.AddSteps();
    }

    private IResourceBuilder<RocketMQClusterResource> AddSteps() => _cluster
        .WithPipelineStepFactory(
            "publish-" + Name,
            context => Publishing.RunAsync(context, _includesDeployment),
            requiredBy: [WellKnownPipelineSteps.Publish],
            description: $"Writes the RocketMQ cluster {Name} for hosts, Docker Compose or Kubernetes.")
        .WithPipelineStepFactory(
            $"join-{Name}-network",
            // A deployment joins them when it knows that the network exists.
            context => _includesDeployment || _plan.Target is null ? Task.CompletedTask : _plan.Target.JoinServicesAsync(context),
            requiredBy: [WellKnownPipelineSteps.Publish],
            description: $"Adds the network of the RocketMQ cluster {Name} to the Compose file of the services.")
        .WithPipelineStepFactory(
            "deploy-" + Name,
            context => Deployment.RunAsync(context, _includesFinish),
            dependsOn: [WellKnownPipelineSteps.Publish, WellKnownPipelineSteps.DeployPrereq],
            requiredBy: [WellKnownPipelineSteps.Deploy],
            description: $"Starts the RocketMQ cluster {Name} with Docker Compose or on Kubernetes, and sets it up.")
        .WithPipelineStepFactory(
            "finish-" + Name,
            context => _plan.Target?.RemoveOldRightsAsync(context) ?? Task.CompletedTask,
            dependsOn: ["deploy-" + Name],
            requiredBy: [WellKnownPipelineSteps.Deploy],
            description: $"Removes the accounts and permissions in {Name} that the replaced services no longer have.")
        .WithPipelineStepFactory(
            "keep-" + Name,
            context => Deployment.ReportKeptAsync(context),
            requiredBy: [WellKnownPipelineSteps.Destroy],
            description: $"Reports that the RocketMQ cluster {Name} stays with its messages.");

    private async Task PlanAsync(BeforeStartEvent start, CancellationToken token)
    {
        // Aspire calls these annotations in the order of the resources, and the environments must have linked their steps first.
        if (PublishStep.Publishes(_cluster.Resource) || ApplicationEnvironment.Of(start.Model) == PublishTarget.Compose)
            start.Model.Resources[^1].Annotations.Add(new PipelineConfigurationAnnotation(Order));
        if (_cluster.Resource.Existing is not null) return;
        var cache = await DeploymentCache.FindAsync(_cluster.ApplicationBuilder.Configuration, start.Services, token).ConfigureAwait(false);
        _plan = await new PublishPlanner(_cluster, _nameServers.Name, start, cache).PlanAsync(token).ConfigureAwait(false);
        PublishedConnection.Complete(_cluster, _nameServers, _plan.IsReached ? _plan.Content : null, cache);
    }

    private void Order(PipelineConfigurationContext context)
    {
        var (order, asked, deploy) = (new StepOrder(context), AskedStep.Of(context.Services, _cluster.Resource), "deploy-" + Name);
        // The AppHost may have removed the cluster from its resources.
        if (!context.GetSteps(_cluster.Resource).Any()) return;
        order.BeforeServices(deploy);
        _includesDeployment = order.Includes(asked.Name, deploy);
        _includesFinish = order.Includes(asked.Name, "finish-" + Name);
        if (_plan.Target is null) return;
        order.AfterPublishedServices($"join-{Name}-network");
        if (!asked.IsClusterAlone) order.AfterPreparations(deploy);
        order.AfterServices("finish-" + Name);
    }
}
