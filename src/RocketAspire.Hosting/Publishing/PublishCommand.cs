using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting.Settings;
using RocketAspire.Hosting.Standalone;
using RocketAspire.Hosting.Workarounds;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Hosting.Publishing;

internal static class PublishCommand
{
    /// <summary>Writes the clusters down as soon as the AppHost would start, and ends it there.</summary>
    public static IResourceBuilder<RocketMQClusterResource> Attach(IResourceBuilder<RocketMQClusterResource> cluster)
    {
        var app = cluster.ApplicationBuilder;
        if (app.Resources.OfType<RocketMQClusterResource>().Count() > 1) return cluster;
        // Aspire would prepare the dashboard's HTTPS endpoint before the event, and fail without a developer certificate.
        HostKinds.OptionsOf(app).DisableDashboard = true;
        app.Eventing.Subscribe<BeforeStartEvent>((_, _) =>
        {
            try
            {
                Run(app, path => DataFolder.Resolve(path, app.AppHostAssembly), Terminal.Out);
                Environment.Exit(0);
            }
            catch (RocketMQSettingException e)
            {
                throw EndOfHost.With(e);
            }

            return Task.CompletedTask;
        });
        return cluster;
    }

    /// <param name="resolve">Makes the user's path a full one.</param>
    /// <param name="output">Receives what was written and what comes next.</param>
    /// <returns>False when no setting asks for it.</returns>
    /// <exception cref="RocketMQSettingException">It can't be done; nothing was written.</exception>
    public static bool Run(IDistributedApplicationBuilder builder, Func<string, string> resolve, TextWriter output)
    {
        var clusters = builder.Resources.OfType<RocketMQClusterResource>().Select(static one => ClusterBuilder.Of(one).Publisher).ToList()
            .FindAll(static cluster => cluster.OutputPath() is not null);
        if (clusters.Count == 0) return false;
        var path = clusters[0].OutputPath()!;
        PublishedOutput.Write(
            path, resolve(path), [.. clusters.Select(static one => (one.Name, (Func<FormerFolder, PublishedCluster>)one.ToPublish))],
                output);
        return true;
    }
}
