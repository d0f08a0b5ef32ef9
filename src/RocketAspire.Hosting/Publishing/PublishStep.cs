using System.Globalization;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using RocketAspire.Clusters.Publishing;
using RocketAspire.Clusters.Publishing.Records;

// Aspire marks its pipeline API as experimental, so a later version may change it.
#pragma warning disable ASPIREPIPELINES001, ASPIREPIPELINES004

namespace RocketAspire.Hosting.Publishing;

/// <summary>Writes the cluster beside the application that Aspire publishes: a step of its pipeline for each cluster.</summary>
internal static class PublishStep
{
    public static IResourceBuilder<RocketMQClusterResource> Attach(IResourceBuilder<RocketMQClusterResource> cluster, ClusterBuilder plan)
    {
        var (name, deployment) = ("publish-" + cluster.Resource.Name, new DeployStep(cluster));
        var nameServers = PublishedConnection.Attach(cluster, plan, deployment);
        deployment.Attach(nameServers);
        return cluster.WithPipelineStepFactory(
            name,
            async context =>
            {
                await deployment.CheckBeforePublishAsync(context).ConfigureAwait(false);
                await RunAsync(context, cluster.Resource, plan, nameServers, name, deployment).ConfigureAwait(false);
            },
            requiredBy: [WellKnownPipelineSteps.Publish],
            description: $"Writes the RocketMQ cluster {cluster.Resource.Name} for hosts, Docker Compose or Kubernetes."
        );
    }

    public static bool Publishes(RocketMQClusterResource cluster) => cluster.Existing is null && !cluster.IsExcludedFromPublish();

    /// <exception cref="RocketMQSettingException">The folder has a cluster that can't be read.</exception>
    public static FormerFolder FolderOf(IResource cluster, IServiceProvider services) => FormerFolder.Open(PathOf(cluster, services));

    private static string PathOf(IResource cluster, IServiceProvider services) =>
        services.GetRequiredService<IPipelineOutputService>().GetOutputDirectory(cluster);

    private static async Task RunAsync(
        PipelineStepContext context,
        RocketMQClusterResource cluster,
        ClusterBuilder plan,
        ParameterResource nameServers,
        string name,
        DeployStep deployment
    )
    {
        // The folder of an earlier publish has secrets too.
        if (ApplicationEnvironment.Of(context.Model) == PublishTarget.Kubernetes) IgnoreRules.ForChart(PathOf(cluster, context.Services));
        if (!Publishes(cluster)) return;
        var isDeployed = deployment.Follows(context);
        try
        {
            var byHand = await WriteAsync(context, cluster, plan, isDeployed).ConfigureAwait(false);
            if (!isDeployed)
                context.Summary.Add(cluster.Name, deployment.CanDeploy ? "run aspire deploy with the same -o, or " + byHand : byHand);

            // Files of the application may leave the value open; its user fills it in then.
            if (nameServers.Default is null) return;
            var value = await nameServers.GetValueAsync(context.CancellationToken).ConfigureAwait(false);
            context.Summary.Add(nameServers.Name, value!);
        }
        catch (RocketMQSettingException e) when (!isDeployed && !IsAskedFor(context, name) && !IsPublished(cluster, context.Services))
        {
            // This deployment leaves the cluster alone, and the services may run on one that exists already.
            await context.ReportingStep.WarnAsync($"{cluster.Name} isn't published: {e.Message}", context.CancellationToken)
                .ConfigureAwait(false);
        }
    }

    /// <summary>The application of a published cluster must not be deployed with other secrets or addresses than the cluster's.</summary>
    private static bool IsPublished(IResource cluster, IServiceProvider services) =>
        File.Exists(Path.Combine(PathOf(cluster, services), RecordFile.Name));

    /// <summary>Whether the user asked for `publish` itself, and not for a later step such as a deployment.</summary>
    private static bool IsAskedFor(PipelineStepContext context, string name) =>
        context.Services.GetRequiredService<IOptions<PipelineOptions>>().Value.Step is not { Length: > 0 } step
        || step == WellKnownPipelineSteps.Publish
        || step == name;

    /// <returns>How to deploy the folder by hand.</returns>
    private static async Task<string> WriteAsync(PipelineStepContext context, IResource cluster, ClusterBuilder plan, bool isDeployed)
    {
        var former = FolderOf(cluster, context.Services);
        var (folder, content) = (former.Path, plan.BesideApplication(ApplicationEnvironment.Of(context.Model), former));
        var task = await context.ReportingStep.CreateTaskAsync($"Writing {cluster.Name} to {folder}", context.CancellationToken)
            .ConfigureAwait(false);
        await using (task.ConfigureAwait(false))
        {
            new OutputFolder(folder, former, content.Files).Write();
            foreach (var line in content.Summary) Log.NodeLine(context.Logger, LogLevel.Information, line);
            await task.SucceedAsync(
                string.Create(CultureInfo.InvariantCulture, $"{cluster.Name}: {content.Files.Count} files in {folder}"),
                context.CancellationToken
            ).ConfigureAwait(false);
        }

        // Aspire's tool shows the log of a step only on request.
        // A deployment compares with the nodes that run, and reports by itself which must restart.
        var notes = content.Notes.Where(line => !isDeployed || !RenewalNotes.IsAboutRestarts(line));
        foreach (var (line, number) in notes.Select(static (line, index) => (line, index + 1)))
            context.Summary.Add($"{cluster.Name} note {number}", line);
        return PublishedOutput.NextStepIn(content.NextStep, folder);
    }
}
