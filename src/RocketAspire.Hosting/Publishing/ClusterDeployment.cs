using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;
using RocketAspire.Production.Deploying;

namespace RocketAspire.Hosting.Publishing;

internal sealed class ClusterDeployment(
    IResourceBuilder<RocketMQClusterResource> cluster, PublishPlan plan, DeployTarget target, FolderWriter folder)
{
    /// <summary>
    /// Runs while Aspire builds the images. It checks first, because a refused deployment must leave no folder with new secrets, which the
    /// next one would take for the cluster's.
    /// </summary>
    public async Task PrepareAsync(PipelineStepContext context)
    {
        await target.CheckAsync(new DeployContext(context)).ConfigureAwait(false);
        await DeployStep.DemandOwnServicesAsync(context, cluster, plan.Run).ConfigureAwait(false);
        if (!plan.WritesLate) await folder.WriteAsync(context).ConfigureAwait(false);
    }

    /// <summary>Runs when the images are built. It checks again, because the target may have changed meanwhile.</summary>
    /// <exception cref="RocketMQSettingException">The services must not be deployed.</exception>
    public async Task<StartResult> RunAsync(PipelineStepContext context)
    {
        var found = await target.CheckAsync(new DeployContext(context)).ConfigureAwait(false);
        var ready = await WriteAsync(context, found).ConfigureAwait(false);
        return await StartAsync(context, ready).ConfigureAwait(false);
    }

    /// <returns>The target, without the nodes that the new record no longer has.</returns>
    private async Task<CheckedTarget> WriteAsync(PipelineStepContext context, CheckedTarget found)
    {
        // The preparation has written the folder.
        if (!plan.WritesLate) return found;

        var ready = found;
        if (target.Cluster.StartsOver)
        {
            ready = await found.RemoveEmptyNodesAsync().ConfigureAwait(false);
            new DeployContext(context).Warn(
                $"{target.Place} holds no message, so all its nodes are replaced; its volumes stay, but a node with a new name lacks "
                + "the topics and accounts that you made by hand");
        }

        await folder.WriteAsync(context).ConfigureAwait(false);
        return ready;
    }

    private async Task<StartResult> StartAsync(PipelineStepContext context, CheckedTarget ready)
    {
        var servicesFollow = !plan.Run.IsClusterAlone;
        var started = await ready.StartAsync(keepsRights: servicesFollow).ConfigureAwait(false);
        if (started.HasOldRights && !plan.Run.IncludesFinishStep)
        {
            new DeployContext(context).Warn(
                $"old accounts or permissions stay in {target.Cluster.Name}; when the services are replaced, run aspire do "
                + $"deploy-{target.Cluster.Name} with the same -o and -e");
        }

        return started;
    }
}
