using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;
using RocketAspire.Hosting.Connections;
using RocketAspire.Production.Targets.Compose;

namespace RocketAspire.Hosting.Publishing;

/// <summary>Staging must not replace the services of production, wherever its cluster runs.</summary>
internal static class ServicesGuard
{
    /// <exception cref="RocketMQSettingException">Aspire would replace the Compose services of another environment.</exception>
    public static async Task DemandOwnAsync(PipelineStepContext context, IResourceBuilder<RocketMQClusterResource> cluster, PipelineRun run)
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
