using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;

namespace RocketAspire.Hosting.Publishing;

/// <remarks>A failed build must leave the running services their secrets and rights.</remarks>
internal sealed class StepOrder(PipelineConfigurationContext context)
{
    private List<PipelineStep> ServiceSteps => EnvironmentStepsOf(WellKnownPipelineSteps.Deploy);

    public void AfterPublishedServices(string step) => RunAfter(step, EnvironmentStepsOf(WellKnownPipelineSteps.Publish));

    public void BeforeServices(string step)
    {
        foreach (var services in ServiceSteps) services.DependsOn(step);
    }

    public void AfterServices(string step) => RunAfter(step, ServiceSteps);

    /// <summary>The step waits for all that the services wait for, and for each image that the deployment builds or pushes.</summary>
    public void AfterPreparations(string step)
    {
        var preparations = new HashSet<PipelineStep>();
        foreach (var services in ServiceSteps) preparations.UnionWith(PrerequisitesOf(services));
        var deployment = PrerequisitesOf(Find(WellKnownPipelineSteps.Deploy));
        preparations.UnionWith(deployment.Where(BuildsOrPushesImage));
        preparations.RemoveWhere(static one => one.Resource is RocketMQClusterResource);
        RunAfter(step, preparations);
    }

    public bool Includes(string asked, string step)
    {
        if (asked == step) return true;
        var last = context.Steps.FirstOrDefault(one => one.Name == asked);
        return last is not null && PrerequisitesOf(last).Contains(Find(step));
    }

    private static bool BuildsOrPushesImage(PipelineStep step) =>
        step.Tags.Contains(WellKnownPipelineTags.BuildCompute) || step.Tags.Contains(WellKnownPipelineTags.PushContainerImage);

    private static bool WaitsDirectlyFor(PipelineStep step, PipelineStep other) =>
        step.DependsOnSteps.Contains(other.Name) || other.RequiredBySteps.Contains(step.Name);

    /// <summary>Leaves out those that wait for the step themselves, such as a user's test of the cluster.</summary>
    private void RunAfter(string name, IEnumerable<PipelineStep> earlier)
    {
        var step = Find(name);
        foreach (var other in earlier)
        {
            var wouldCloseCycle = PrerequisitesOf(other).Contains(step);
            if (!wouldCloseCycle) step.DependsOn(other);
        }
    }

    private PipelineStep Find(string name) => context.Steps.First(step => step.Name == name);

    /// <summary>The steps of the application's environments that the goal requires.</summary>
    private List<PipelineStep> EnvironmentStepsOf(string goal)
    {
        var environments = context.Model.Resources.OfType<IComputeEnvironmentResource>();
        return [.. environments.SelectMany(context.GetSteps).Where(step => step.RequiredBySteps.Contains(goal))];
    }

    private HashSet<PipelineStep> PrerequisitesOf(PipelineStep last)
    {
        HashSet<PipelineStep> found = [];
        Queue<PipelineStep> open = new([last]);
        while (open.TryDequeue(out var step))
        {
            foreach (var other in context.Steps)
            {
                if (WaitsDirectlyFor(step, other) && found.Add(other)) open.Enqueue(other);
            }
        }

        return found;
    }
}
