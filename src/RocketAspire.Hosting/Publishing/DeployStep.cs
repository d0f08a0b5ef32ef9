using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;
using RocketAspire.Hosting.Connections;
using RocketAspire.Hosting.Deploying;

// Aspire marks its pipeline API as experimental, so a later version may change it.
#pragma warning disable ASPIREPIPELINES001

namespace RocketAspire.Hosting.Publishing;

/// <summary>The step of <c>aspire deploy</c> that deploys a cluster, before any environment deploys the services.</summary>
internal sealed class DeployStep(IResourceBuilder<RocketMQClusterResource> cluster, ParameterResource nameServers, PublishPlan plan)
{
    private bool IsOn => PublishStep.Publishes(cluster.Resource) && !ClusterBuilder.Of(cluster).Publishing.IsDeploymentOff;

    /// <param name="includesFinish">Whether this run of the pipeline reaches the step that removes old rights.</param>
    public async Task RunAsync(PipelineStepContext context, bool includesFinish)
    {
        await DemandOwnServicesAsync(context).ConfigureAwait(false);
        if (plan is { IsReached: true, Content: { } content })
            await DeploymentCache.NoteDerivedAsync(context, nameServers.Name, content.NameServers).ConfigureAwait(false);
        if (plan.Target is { } target)
        {
            await (IsOn ? DeployAsync(context, target, includesFinish) : target.AdmitServicesAsync(context)).ConfigureAwait(false);
            return;
        }

        if (!IsOn) return;
        if (plan.DeployWarning is not null) await DeployTarget.WarnAsync(context, plan.DeployWarning).ConfigureAwait(false);
        var hasServices = ServiceConnections.ServicesOf(cluster.ApplicationBuilder, cluster.Resource).Any();
        if (hasServices) await DemandValueAsync(context.CancellationToken).ConfigureAwait(false);
    }

    /// <summary>Staging must not replace the services of production, wherever its cluster runs.</summary>
    public async Task DemandOwnServicesAsync(PipelineStepContext context)
    {
        var app = cluster.ApplicationBuilder;
        if (ApplicationEnvironment.Of(context.Model) != PublishTarget.Compose) return;
        if (AskedStep.Of(context.Services, cluster.Resource).IsClusterAlone) return;
        var services = ServiceConnections.ServicesOf(app, cluster.Resource).ConvertAll(static service => service.Name);
        await new ComposeServices(context, new(context.Services, context.CancellationToken), services)
            .DemandOwnAsync(DeployedApplication.Of(app).Environment).ConfigureAwait(false);
    }

    public Task ReportKeptAsync(PipelineStepContext context)
    {
        if (IsOn && plan.Target is { } target)
            context.Summary.Add(cluster.Resource.Name, $"aspire destroy keeps {target.Place} with its nodes and messages");
        return Task.CompletedTask;
    }

    private async Task DeployAsync(PipelineStepContext context, DeployTarget target, bool includesFinish)
    {
        // The target may have changed while the images were built.
        await target.CheckAsync(context).ConfigureAwait(false);
        if (target.Cluster.StartsOver)
        {
            await target.RemoveEmptyNodesAsync(context).ConfigureAwait(false);
            await DeployTarget.WarnAsync(context,
                $"{target.Place} holds no message, so all its nodes are replaced; its volumes stay, but a node with a new name lacks "
                + "the topics and accounts that you made by hand").ConfigureAwait(false);
        }

        if (plan.WritesLate) await new PublishStep(cluster, nameServers, plan).WriteAsync(context, isDeployed: true).ConfigureAwait(false);
        var servicesFollow = !AskedStep.Of(context.Services, cluster.Resource).IsClusterAlone;
        await target.DeployAsync(context, keepsRights: servicesFollow).ConfigureAwait(false);
        if (includesFinish || !target.HasOldRights) return;
        await DeployTarget.WarnAsync(context,
            $"old accounts or permissions stay in {target.Cluster.Name}; when the services are replaced, run aspire do "
            + $"deploy-{target.Cluster.Name} with the same -o and -e").ConfigureAwait(false);
    }

    private async Task DemandValueAsync(CancellationToken token)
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
