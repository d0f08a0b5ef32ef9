using RocketAspire.Production.Programs;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Production.Deploying;

/// <param name="Owner">The mark of the application that has deployed there; null when none has.</param>
internal sealed record SiteState(bool HasCluster, string? Owner)
{
    /// <summary>Null without accounts, and when only volumes are left.</summary>
    public string? NodesSecret { get; init; }

    public int HealthyNodes { get; init; }
}

/// <summary>A container engine or a Kubernetes. It answers the questions on which the plan of a deployment depends.</summary>
internal abstract class DeploySite
{
    /// <summary>The key of the label or annotation that names the application whose cluster this is.</summary>
    public const string OwnerKey = "rocketaspire.application";

    /// <summary>A first start pulls images, and the set-up waits for the nodes and their replicas.</summary>
    public static readonly TimeSpan WorkLimit = TimeSpan.FromMinutes(30);

    /// <summary>A site that needs longer for a question is silent.</summary>
    private static readonly TimeSpan QuestionLimit = TimeSpan.FromMinutes(1);

    /// <param name="project">The Compose project, or the namespace.</param>
    /// <returns>Null when this pipeline isn't meant to reach the cluster, because it deploys only the services.</returns>
    public abstract Task<SiteState?> ReadAsync(string project);

    /// <summary>Whether the site confirms that no volume of the folder's cluster holds a message. Each doubt counts as no.</summary>
    public abstract Task<bool> HoldsNoMessagesAsync(FormerFolder folder);

    /// <summary>Whether the site would refuse a container with two processors.</summary>
    public virtual Task<bool> HasOneProcessorAsync() => Task.FromResult(false);

    public abstract DeployTarget TargetOf(DeployedCluster cluster);

    protected static OuterProgram ProgramOf(IDeployContext context, string[] words) =>
        new(words, QuestionLimit) { Runner = context.Runner, Token = context.Token };
}
