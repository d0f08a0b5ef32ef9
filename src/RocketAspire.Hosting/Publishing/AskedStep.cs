using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

// Aspire marks its pipeline API as experimental, so a later version may change it.
#pragma warning disable ASPIREPIPELINES001

namespace RocketAspire.Hosting.Publishing;

/// <summary>The step that the user has asked for. The plan precedes the graph of steps, so it has only this name.</summary>
internal sealed record AskedStep(string Name, string Cluster)
{
    public bool IsPublish => Name is "" or WellKnownPipelineSteps.Publish || Name == "publish-" + Cluster;

    /// <summary>Whether the step is known to deploy nothing. A step of the AppHost's own may do anything.</summary>
    public bool OnlyWrites => IsPublish || Begins("publish-") || Begins("prepare-");

    /// <summary>Whether the step is known to need the cluster's deployment.</summary>
    public bool Deploys =>
        Name == WellKnownPipelineSteps.Deploy || IsClusterAlone || Name == "finish-" + Cluster
        || Begins("docker-compose-up-") || Begins("helm-deploy-");

    /// <summary>Whether the cluster is deployed without the services.</summary>
    public bool IsClusterAlone => Name == "deploy-" + Cluster;

    public static AskedStep Of(IServiceProvider services, IResource cluster) =>
        new(services.GetRequiredService<IOptions<PipelineOptions>>().Value.Step ?? "", cluster.Name);

    private bool Begins(string prefix) => Name.StartsWith(prefix, StringComparison.Ordinal);
}
