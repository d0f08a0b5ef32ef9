using System.Globalization;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RocketAspire.Clusters.Publishing;
using RocketAspire.Clusters.Publishing.Records;
using RocketAspire.Hosting.Deploying;

// Aspire marks its pipeline API as experimental, so a later version may change it.
#pragma warning disable ASPIREPIPELINES001, ASPIREPIPELINES004

namespace RocketAspire.Hosting.Publishing;

/// <summary>Writes a cluster beside the application that Aspire publishes.</summary>
internal sealed class PublishStep(IResourceBuilder<RocketMQClusterResource> cluster, ParameterResource nameServers, PublishPlan plan)
{
    private string Name => cluster.Resource.Name;

    private bool CanDeploy => plan.Target is not null && !ClusterBuilder.Of(cluster).Publishing.IsDeploymentOff;

    public static bool Publishes(RocketMQClusterResource cluster) => cluster.Existing is null && !cluster.IsExcludedFromPublish();

    /// <summary>The cluster's folder in the first environment.</summary>
    public static string PathOf(IResource cluster, IServiceProvider services) =>
        services.GetRequiredService<IPipelineOutputService>().GetOutputDirectory(cluster);

    /// <param name="includesDeployment">Whether this run of the pipeline reaches the <see cref="DeployStep"/>.</param>
    public async Task RunAsync(PipelineStepContext context, bool includesDeployment)
    {
        var path = PathOf(cluster.Resource, context.Services);
        // The folder of an earlier publish has secrets too.
        if (ApplicationEnvironment.Of(context.Model) == PublishTarget.Kubernetes) IgnoreRules.ForChart(path);
        var isDeployed = plan.Deploys || (includesDeployment && CanDeploy);
        var isAskedFor = AskedStep.Of(context.Services, cluster.Resource).IsPublish;
        // The application of a published cluster must not be deployed with other secrets or addresses than the cluster's.
        var isNeeded = isDeployed || isAskedFor || File.Exists(Path.Combine(path, RecordFile.Name));
        try
        {
            if (plan.Problem is not null) throw plan.Problem;
            if (plan.Content is null) return;
            if (!isAskedFor && plan.Target is not null) IgnoreRules.ForServiceSecrets(path);
            if (isDeployed) await CheckAsync(context).ConfigureAwait(false);
            else await WriteAsync(context, isDeployed: false).ConfigureAwait(false);
        }
        catch (RocketMQSettingException e) when (!isNeeded)
        {
            // This deployment leaves the cluster alone, and the services may run on one that exists already.
            await context.ReportingStep.WarnAsync($"{Name} isn't published: {e.Message}", context.CancellationToken).ConfigureAwait(false);
        }
    }

    public async Task WriteAsync(PipelineStepContext context, bool isDeployed)
    {
        var (folder, content) = (plan.Folder.Path, plan.Content!);
        var task = await context.ReportingStep.CreateTaskAsync($"Writing {Name} to {folder}", context.CancellationToken)
            .ConfigureAwait(false);
        await using (task.ConfigureAwait(false))
        {
            new OutputFolder(folder, plan.Folder, content.Files).Write();
            foreach (var line in Shown(content.Summary, isDeployed)) Log.NodeLine(context.Logger, LogLevel.Information, line);
            await task.SucceedAsync(
                string.Create(CultureInfo.InvariantCulture, $"{Name}: {content.Files.Count} files in {folder}"), context.CancellationToken
            ).ConfigureAwait(false);
        }

        foreach (var warning in plan.FolderWarnings) await DeployTarget.WarnAsync(context, warning).ConfigureAwait(false);
        await SummarizeAsync(context, content, isDeployed).ConfigureAwait(false);
    }

    /// <summary>A deployment compares with the nodes that run, and reports restarts and replaced secrets by itself.</summary>
    private static IEnumerable<string> Shown(IEnumerable<string> lines, bool isDeployed) =>
        lines.Where(line => !isDeployed || !RenewalNotes.IsAboutRunningNodes(line));

    /// <summary>A refused deployment must leave no folder with new secrets, which the next one would take for the cluster's.</summary>
    private async Task CheckAsync(PipelineStepContext context)
    {
        await plan.Target!.CheckAsync(context).ConfigureAwait(false);
        await new DeployStep(cluster, nameServers, plan).DemandOwnServicesAsync(context).ConfigureAwait(false);
        if (!plan.WritesLate) await WriteAsync(context, isDeployed: true).ConfigureAwait(false);
    }

    /// <summary>The output of later steps hides this step's log.</summary>
    private async Task SummarizeAsync(PipelineStepContext context, PublishedCluster content, bool isDeployed)
    {
        foreach (var (index, line) in Shown(content.Notes, isDeployed).Index()) context.Summary.Add($"{Name} note {index + 1}", line);
        var byHand = PublishedOutput.NextStepIn(content.NextStep, plan.Folder.Path);
        if (!isDeployed) context.Summary.Add(Name, CanDeploy ? "run aspire deploy with the same -o and -e, or " + byHand : byHand);
        if (!isDeployed && content.FirstStep != content.NextStep)
            context.Summary.Add($"if {Name} has never run", PublishedOutput.NextStepIn(content.FirstStep, plan.Folder.Path));

        // Files of the application may leave the value open; its user fills it in then.
        if (nameServers.Default is null) return;
        var value = await nameServers.GetValueAsync(context.CancellationToken).ConfigureAwait(false);
        context.Summary.Add(nameServers.Name, value!);
    }
}
