using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Production.Deploying;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Hosting.Publishing;

/// <summary>The step <c>publish-NAME</c>. It writes a cluster beside the application, or prepares its deployment.</summary>
/// <remarks>A cluster that can't be published fails <c>aspire publish</c>, but not a deployment that leaves the cluster alone.</remarks>
internal sealed class PublishStep(IResourceBuilder<RocketMQClusterResource> cluster, ParameterResource nameServers, PublishPlan plan)
{
    public static bool Publishes(RocketMQClusterResource cluster) => cluster.Existing is null && !cluster.IsExcludedFromPublish();

    /// <summary>The cluster's folder in the first environment.</summary>
    public static string PathOf(IResource cluster, IServiceProvider services) =>
        services.GetRequiredService<IPipelineOutputService>().GetOutputDirectory(cluster);

    public async Task RunAsync(PipelineStepContext context)
    {
        var path = PathOf(cluster.Resource, context.Services);
        // The folder of an earlier publish has secrets too.
        if (ApplicationEnvironment.Of(context.Model) == PublishTarget.Kubernetes) IgnoreRules.ForChart(path);

        // The application of a published cluster must not be deployed with other secrets or addresses than the cluster's.
        var wasPublished = File.Exists(Path.Combine(path, RecordFile.Name));
        var isNeeded = plan.Run.Deploys || plan.Run.IsPublish || wasPublished;
        try
        {
            await PublishAsync(context, path).ConfigureAwait(false);
        }
        catch (RocketMQSettingException e) when (!isNeeded)
        {
            // This deployment leaves the cluster alone, and the services may run on one that exists already.
            var warning = $"{cluster.Resource.Name} isn't published: {e.Message}";
            await context.ReportingStep.WarnAsync(warning, context.CancellationToken).ConfigureAwait(false);
        }
    }

    private async Task PublishAsync(PipelineStepContext context, string path)
    {
        if (plan.Problem is not null) throw plan.Problem;
        if (plan.Content is null) return;
        if (plan.Target is not null && !plan.Run.IsPublish) IgnoreRules.ForServiceSecrets(path);

        var folder = new FolderWriter(nameServers, plan);
        if (plan.Target is null || !plan.Run.Deploys)
        {
            await folder.WriteAsync(context).ConfigureAwait(false);
            return;
        }

        await new ClusterDeployment(cluster, plan, plan.Target, folder).PrepareAsync(context).ConfigureAwait(false);
    }
}
