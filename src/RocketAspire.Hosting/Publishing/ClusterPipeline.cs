using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;
using RocketAspire.Hosting.Connections;
using RocketAspire.Production.Deploying;

namespace RocketAspire.Hosting.Publishing;

/// <summary>Adds the steps of a cluster to Aspire's pipeline. Aspire's steps return nothing, so it carries their states.</summary>
internal sealed class ClusterPipeline(IResourceBuilder<RocketMQClusterResource> cluster)
{
    private readonly ParameterResource _nameServers = PublishedConnection.Add(cluster);
    private PublishPlan _plan = new(new PipelineRun("", cluster.Resource.Name));
    private StartResult _started = StartResult.NothingLeft;

    private string Name => cluster.Resource.Name;

    public static IResourceBuilder<RocketMQClusterResource> Attach(IResourceBuilder<RocketMQClusterResource> cluster)
    {
        var pipeline = new ClusterPipeline(cluster);
        // At this event the cluster and its environment are complete, and nothing has read a parameter yet.
        cluster.ApplicationBuilder.Eventing.Subscribe<BeforeStartEvent>(pipeline.PlanAsync);
        // The plan decides whether the services have accounts.
        cluster.ApplicationBuilder.Eventing.Subscribe<BeforeStartEvent>((_, _) =>
        {
            ServiceConnections.Adapt(cluster.ApplicationBuilder, cluster.Resource);
            return Task.CompletedTask;
        });
        return pipeline.AddSteps();
    }

    private IResourceBuilder<RocketMQClusterResource> AddSteps() => cluster
        .WithPipelineStepFactory(
            "publish-" + Name,
            PublishAsync,
            requiredBy: [WellKnownPipelineSteps.Publish],
            description: $"Writes the RocketMQ cluster {Name} for hosts, Docker Compose or Kubernetes.")
        .WithPipelineStepFactory(
            $"join-{Name}-network",
            JoinAsync,
            requiredBy: [WellKnownPipelineSteps.Publish],
            description: $"Adds the network of the RocketMQ cluster {Name} to the Compose file of the services.")
        .WithPipelineStepFactory(
            "deploy-" + Name,
            DeployAsync,
            dependsOn: [WellKnownPipelineSteps.Publish, WellKnownPipelineSteps.DeployPrereq],
            requiredBy: [WellKnownPipelineSteps.Deploy],
            description: $"Starts the RocketMQ cluster {Name} with Docker Compose or on Kubernetes, and sets it up.")
        .WithPipelineStepFactory(
            "finish-" + Name,
            FinishAsync,
            dependsOn: ["deploy-" + Name],
            requiredBy: [WellKnownPipelineSteps.Deploy],
            description: $"Removes the accounts and permissions in {Name} that the replaced services no longer have.")
        .WithPipelineStepFactory(
            "keep-" + Name,
            ReportKeptAsync,
            requiredBy: [WellKnownPipelineSteps.Destroy],
            description: $"Reports that the RocketMQ cluster {Name} stays with its messages.");

    private async Task PlanAsync(BeforeStartEvent start, CancellationToken token)
    {
        var hasStepsToOrder = PublishStep.Publishes(cluster.Resource) || ApplicationEnvironment.Of(start.Model) == PublishTarget.Compose;
        // Aspire calls these annotations in the order of the resources, and the environments must have linked their steps first.
        if (hasStepsToOrder) start.Model.Resources[^1].Annotations.Add(new PipelineConfigurationAnnotation(Order));

        var run = PipelineRun.Of(start.Services, cluster.Resource);
        if (cluster.Resource.Existing is not null)
        {
            _plan = new(run);
            return;
        }

        var cache = await DeploymentCache.FindAsync(cluster.ApplicationBuilder.Configuration, start.Services, token).ConfigureAwait(false);
        _plan = await new PublishPlanner(cluster, _nameServers.Name, start, cache).PlanAsync(run, token).ConfigureAwait(false);
        PublishedConnection.Complete(cluster, _nameServers, _plan.Reached, cache);
    }

    private void Order(PipelineConfigurationContext context)
    {
        // The AppHost may have removed the cluster from its resources.
        if (!context.GetSteps(cluster.Resource).Any()) return;

        var order = new StepOrder(context);
        var deploy = "deploy-" + Name;
        order.BeforeServices(deploy);
        if (_plan.Target is null) return;

        _plan = _plan with { Run = _plan.Run.In(order) };
        order.AfterPublishedServices($"join-{Name}-network");
        if (!_plan.Run.IsClusterAlone) order.AfterPreparations(deploy);
        order.AfterServices("finish-" + Name);
    }

    private Task PublishAsync(PipelineStepContext context) => new PublishStep(cluster, _nameServers, _plan).RunAsync(context);

    private Task JoinAsync(PipelineStepContext context)
    {
        // The step deploy-NAME joins them when it knows that the network exists.
        if (_plan.Target is null || _plan.Run.IncludesDeployStep) return Task.CompletedTask;
        return _plan.Target.JoinServicesAsync(new DeployContext(context));
    }

    private async Task DeployAsync(PipelineStepContext context) =>
        _started = await new DeployStep(cluster, _nameServers, _plan).RunAsync(context).ConfigureAwait(false);

    private Task FinishAsync(PipelineStepContext context)
    {
        if (_plan.Target is null || !_started.HasOldRights) return Task.CompletedTask;
        return _plan.Target.RemoveOldRightsAsync(new DeployContext(context));
    }

    private Task ReportKeptAsync(PipelineStepContext context)
    {
        if (_plan.Target is not null && _plan.Run.CanDeploy)
            context.Summary.Add(Name, $"aspire destroy keeps {_plan.Target.Place} with its nodes and messages");
        return Task.CompletedTask;
    }
}
