using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;

// Aspire marks its pipeline API as experimental, so a later version may change it.
#pragma warning disable ASPIREPIPELINES001

namespace RocketAspire.Hosting.Publishing;

/// <summary>Puts a cluster's steps between those of the application's environments.</summary>
/// <remarks>A failed build must leave the running services their secrets and rights.</remarks>
internal sealed class StepOrder(PipelineConfigurationContext context)
{
    /// <summary>The steps that replace the services.</summary>
    private List<PipelineStep> OfServices => OfEnvironments(WellKnownPipelineSteps.Deploy);

    public void AfterPublishedServices(string step) => After(step, OfEnvironments(WellKnownPipelineSteps.Publish));

    public void BeforeServices(string step)
    {
        foreach (var services in OfServices) services.DependsOn(step);
    }

    public void AfterServices(string step) => After(step, OfServices);

    /// <summary>The step waits for all that the services wait for, and for each image that the deployment builds or pushes.</summary>
    public void AfterPreparations(string step)
    {
        string[] tags = [WellKnownPipelineTags.BuildCompute, WellKnownPipelineTags.PushContainerImage];
        var images = Before(Find(WellKnownPipelineSteps.Deploy)).Where(one => one.Tags.Intersect(tags).Any());
        After(step, [.. OfServices.SelectMany(Before).Union(images).Where(static one => one.Resource is not RocketMQClusterResource)]);
    }

    /// <summary>Whether a run of the first step includes the second.</summary>
    public bool Includes(string asked, string step) =>
        asked == step || context.Steps.Any(one => one.Name == asked && Before(one).Contains(Find(step)));

    /// <summary>Leaves out those that wait for the step themselves, such as a user's test of the cluster.</summary>
    private void After(string name, List<PipelineStep> earlier)
    {
        var step = Find(name);
        foreach (var one in earlier.FindAll(one => !Before(one).Contains(step))) step.DependsOn(one);
    }

    private PipelineStep Find(string name) => context.Steps.First(step => step.Name == name);

    private List<PipelineStep> OfEnvironments(string requiredBy) =>
    [
        .. context.Model.Resources.OfType<IComputeEnvironmentResource>().SelectMany(context.GetSteps)
            .Where(step => step.RequiredBySteps.Contains(requiredBy)),
    ];

    /// <summary>All steps that must end before this one begins.</summary>
    private HashSet<PipelineStep> Before(PipelineStep last)
    {
        HashSet<PipelineStep> found = [];
        Queue<PipelineStep> open = new([last]);
        while (open.TryDequeue(out var step))
        {
            var direct = context.Steps.Where(one => step.DependsOnSteps.Contains(one.Name) || one.RequiredBySteps.Contains(step.Name));
            foreach (var one in direct.Where(one => !found.Contains(one)))
            {
                found.Add(one);
                open.Enqueue(one);
            }
        }

        return found;
    }
}
