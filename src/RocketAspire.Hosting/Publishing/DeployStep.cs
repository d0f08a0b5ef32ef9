using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;
using RocketAspire.Hosting.Connections;
using RocketAspire.Production.Deploying;
using RocketAspire.Production.Targets.Compose;

namespace RocketAspire.Hosting.Publishing;

/// <summary>The step <c>deploy-NAME</c>. It gives the services a cluster, before any environment deploys them.</summary>
internal sealed class DeployStep(IResourceBuilder<RocketMQClusterResource> cluster, ParameterResource nameServers, PublishPlan plan)
{
    public async Task<StartResult> RunAsync(PipelineStepContext context)
    {
        await DemandOwnServicesAsync(context, cluster, plan.Run).ConfigureAwait(false);
        if (plan.Reached is not null)
            await DeploymentCache.NoteDerivedAsync(context, nameServers.Name, plan.Reached.NameServers).ConfigureAwait(false);

        if (plan.Target is null)
        {
            await DemandOtherClusterAsync(context).ConfigureAwait(false);
            return StartResult.NothingLeft;
        }

        if (!plan.Run.CanDeploy)
        {
            await plan.Target.AdmitServicesAsync(new DeployContext(context)).ConfigureAwait(false);
            return StartResult.NothingLeft;
        }

        var deployment = new ClusterDeployment(cluster, plan, plan.Target, new FolderWriter(nameServers, plan));
        return await deployment.RunAsync(context).ConfigureAwait(false);
    }

    /// <summary>No deployment can start the cluster, so the services need the addresses of one that runs.</summary>
    private async Task DemandOtherClusterAsync(PipelineStepContext context)
    {
        var isLeftOnPurpose = !PublishStep.Publishes(cluster.Resource) || ClusterPublisher.Of(cluster).Choices.IsDeploymentOff;
        if (isLeftOnPurpose) return;

        if (plan.DeployWarning is not null) new DeployContext(context).Warn(plan.DeployWarning);
        var services = ServiceConnections.ServicesOf(cluster.ApplicationBuilder, cluster.Resource);
        if (services.Count == 0) return;

        try
        {
            await nameServers.GetValueAsync(context.CancellationToken).ConfigureAwait(false);
        }
        catch (MissingParameterValueException)
        {
            throw Unreachable();
        }
    }

    private RocketMQSettingException Unreachable()
    {
        var isOneOfSeveral = cluster.ApplicationBuilder.Resources.OfType<RocketMQClusterResource>().Count() > 1;
        var ofSeveral = isOneOfSeveral ? ". With Docker Compose, several clusters need RocketMQ:Host, an address of the machine" : "";
        return new(
            $"the services of this environment can't reach {cluster.Resource.Name}; name a cluster that runs with PublishAsExisting, "
            + $"or give its name servers as Parameters__{nameServers.Name.Replace('-', '_')}{ofSeveral}");
    }

    /// <summary>Staging must not replace the services of production, wherever its cluster runs.</summary>
    /// <exception cref="RocketMQSettingException">Aspire would replace the Compose services of another environment.</exception>
    public static async Task DemandOwnServicesAsync(
        PipelineStepContext context, IResourceBuilder<RocketMQClusterResource> cluster, PipelineRun run)
    {
        if (ApplicationEnvironment.Of(context.Model) != PublishTarget.Compose) return;
        if (run.IsClusterAlone) return;

        var app = cluster.ApplicationBuilder;
        var names = ServiceConnections.ServicesOf(app, cluster.Resource).ConvertAll(static service => service.Name);
        var step = new DeployContext(context);
        var services = new ComposeServices(step, new ComposeSite(step), names);
        await services.DemandOwnAsync(DeployContext.ApplicationOf(app).Environment).ConfigureAwait(false);
    }
}
