using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;
using RocketAspire.Hosting.Connections;
using RocketAspire.Production.Deploying;

namespace RocketAspire.Hosting.Publishing;

/// <summary>Adds the steps of a cluster to Aspire's pipeline. Aspire's steps return nothing, so it carries their states.</summary>
internal sealed class ClusterPipeline
{
    private readonly IResourceBuilder<RocketMQClusterResource> _cluster;
    private readonly ParameterResource _nameServers;
    private PublishPlan _plan;
    private StartResult _started = StartResult.NothingLeft;

    private ClusterPipeline(IResourceBuilder<RocketMQClusterResource> cluster)
    {
        _cluster = cluster;
        _nameServers = PublishedConnection.Add(cluster);
        _plan = new(new PipelineRun("", Name));
    }

    private string Name => _cluster.Resource.Name;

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

    private IResourceBuilder<RocketMQClusterResource> AddSteps() => _cluster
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
        var hasStepsToOrder = PublishStep.Publishes(_cluster.Resource) || ApplicationEnvironment.Of(start.Model) == PublishTarget.Compose;
        // Aspire calls these annotations in the order of the resources, and the environments must have linked their steps first.
        if (hasStepsToOrder) start.Model.Resources[^1].Annotations.Add(new PipelineConfigurationAnnotation(Order));

        var run = PipelineRun.Of(start.Services, _cluster.Resource);
        if (_cluster.Resource.Existing is not null)
        {
            _plan = new(run);
            return;
        }

        var cache = await DeploymentCache.FindAsync(_cluster.ApplicationBuilder.Configuration, start.Services, token).ConfigureAwait(false);
        _plan = await new PublishPlanner(_cluster, _nameServers.Name, start, cache).PlanAsync(run, token).ConfigureAwait(false);
        PublishedConnection.Complete(_cluster, _nameServers, _plan.Reached, cache);
    }

    private void Order(PipelineConfigurationContext context)
    {
        // The AppHost may have removed the cluster from its resources.
        if (!context.GetSteps(_cluster.Resource).Any()) return;

        var order = new StepOrder(context);
        var deploy = "deploy-" + Name;
        order.BeforeServices(deploy);
        if (_plan.Target is null) return;

        _plan = _plan with { Run = _plan.Run.In(order) };
        order.AfterPublishedServices($"join-{Name}-network");
        if (!_plan.Run.IsClusterAlone) order.AfterPreparations(deploy);
        order.AfterServices("finish-" + Name);
    }

    private Task PublishAsync(PipelineStepContext context) => new PublishStep(_cluster, _nameServers, _plan).RunAsync(context);

    private Task JoinAsync(PipelineStepContext context)
    {
        // The step deploy-NAME joins them when it knows that the network exists.
        if (_plan.Target is null || _plan.Run.IncludesDeployStep) return Task.CompletedTask;
        return _plan.Target.JoinServicesAsync(new DeployContext(context));
    }

    private async Task DeployAsync(PipelineStepContext context) =>
        _started = await new DeployStep(_cluster, _nameServers, _plan).RunAsync(context).ConfigureAwait(false);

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
