using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace RocketAspire.Hosting.Publishing;

/// <summary>How far one run of Aspire's pipeline takes a cluster. Only <see cref="Deploys"/> decides whether it is a deployment.</summary>
/// <remarks>
/// A deployment that a step of the AppHost's own includes is known too late for the plan. It neither replaces an empty cluster nor switches
/// an existing folder from mounts to variables.
/// </remarks>
/// <param name="Step">The step that the user has asked for.</param>
internal sealed record PipelineRun(string Step, string Cluster)
{
    /// <summary>Whether the application's environment can start the cluster, and the AppHost allows that.</summary>
    public bool CanDeploy { get; init; }

    /// <summary>Whether Aspire's graph of steps leads from the asked step to <c>deploy-NAME</c>. False until there is a graph.</summary>
    public bool IncludesDeployStep { get; init; }

    /// <summary>The same for <c>finish-NAME</c>.</summary>
    public bool IncludesFinishStep { get; init; }

    /// <summary>
    /// The plan precedes the graph, so it recognizes only Aspire's steps and the cluster's. A step of the AppHost's own turns out to be a
    /// deployment after the plan is made, and before any step runs.
    /// </summary>
    public bool Deploys => CanDeploy && (IsKnownDeployStep || IncludesDeployStep);

    /// <summary>Whether the run deploys, or may still turn out to do so.</summary>
    public bool MayDeploy => CanDeploy && !IsKnownWriteStep;

    public bool IsPublish => Step is "" or WellKnownPipelineSteps.Publish || Step == "publish-" + Cluster;

    /// <summary>Whether the cluster is deployed without the services.</summary>
    public bool IsClusterAlone => Step == "deploy-" + Cluster;

    private bool IsKnownWriteStep => IsPublish || Begins("publish-") || Begins("prepare-");

    private bool IsKnownDeployStep
    {
        get
        {
            var isOfCluster = IsClusterAlone || Step == "finish-" + Cluster;
            var isOfServices = Begins("docker-compose-up-") || Begins("helm-deploy-");
            return Step == WellKnownPipelineSteps.Deploy || isOfCluster || isOfServices;
        }
    }

    public static PipelineRun Of(IServiceProvider services, IResource cluster)
    {
        var options = services.GetRequiredService<IOptions<PipelineOptions>>().Value;
        return new(options.Step ?? "", cluster.Name);
    }

    /// <summary>The same run, with what the graph of steps shows.</summary>
    public PipelineRun In(StepOrder graph) => this with
    {
        IncludesDeployStep = graph.Includes(Step, "deploy-" + Cluster),
        IncludesFinishStep = graph.Includes(Step, "finish-" + Cluster),
    };

    private bool Begins(string prefix) => Step.StartsWith(prefix, StringComparison.Ordinal);
}
