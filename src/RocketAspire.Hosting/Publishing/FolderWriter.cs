using System.Globalization;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.Logging;
using RocketAspire.Production.Publishing;

namespace RocketAspire.Hosting.Publishing;

/// <summary>Writes the planned files into the cluster's folder, and tells the user what comes next.</summary>
/// <param name="plan">One that has content.</param>
internal sealed class FolderWriter(ParameterResource nameServers, PublishPlan plan)
{
    private readonly PublishedCluster _content = plan.Content ?? throw new ArgumentException("The plan has no files.", nameof(plan));

    private string Name => plan.Run.Cluster;

    private string Folder => plan.Folder.Path;

    public async Task WriteAsync(PipelineStepContext context)
    {
        var token = context.CancellationToken;
        var task = await context.ReportingStep.CreateTaskAsync($"Writing {Name} to {Folder}", token).ConfigureAwait(false);
        await using (task.ConfigureAwait(false))
        {
            new OutputFolder(Folder, plan.Folder, _content.Files).Write();
            foreach (var line in Shown(_content.Summary)) Log.NodeLine(context.Logger, LogLevel.Information, line);
            var result = string.Create(CultureInfo.InvariantCulture, $"{Name}: {_content.Files.Count} files in {Folder}");
            await task.SucceedAsync(result, token).ConfigureAwait(false);
        }

        foreach (var warning in plan.FolderWarnings) new DeployContext(context).Warn(warning);
        await SummarizeAsync(context).ConfigureAwait(false);
    }

    /// <summary>A deployment compares with the nodes that run, and reports restarts and replaced secrets by itself.</summary>
    private IEnumerable<string> Shown(IEnumerable<string> lines)
    {
        if (!plan.Run.Deploys) return lines;
        return lines.Where(static line => !RenewalNotes.IsAboutRunningNodes(line));
    }

    /// <summary>The output of later steps hides this step's log.</summary>
    private async Task SummarizeAsync(PipelineStepContext context)
    {
        foreach (var (index, line) in Shown(_content.Notes).Index()) context.Summary.Add($"{Name} note {index + 1}", line);
        if (!plan.Run.Deploys) AddNextSteps(context);

        // Files of the application may leave the value open; its user fills it in then.
        if (nameServers.Default is null) return;
        var value = await nameServers.GetValueAsync(context.CancellationToken).ConfigureAwait(false);
        context.Summary.Add(nameServers.Name, value!);
    }

    private void AddNextSteps(PipelineStepContext context)
    {
        var byDeployment = plan.Run.CanDeploy ? "run aspire deploy with the same -o and -e, or " : "";
        var byHand = PublishedOutput.NextStepIn(_content.NextStep, Folder);
        context.Summary.Add(Name, byDeployment + byHand);

        if (_content.FirstStep == _content.NextStep) return;
        context.Summary.Add($"if {Name} has never run", PublishedOutput.NextStepIn(_content.FirstStep, Folder));
    }
}
