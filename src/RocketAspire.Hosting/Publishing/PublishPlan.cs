using RocketAspire.Production.Deploying;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Hosting.Publishing;

/// <summary>What one run of Aspire's pipeline does with a cluster. It is made once, before Aspire reads a parameter.</summary>
internal sealed record PublishPlan(PipelineRun Run)
{
    /// <summary>The folder of this environment, as it was before this run.</summary>
    public FormerFolder Folder { get; init; } = FormerFolder.None;

    /// <summary>Null when nothing is published: the cluster is excluded, exists already, or has a problem.</summary>
    public PublishedCluster? Content { get; init; }

    public RocketMQSettingException? Problem { get; init; }

    /// <summary>The content, if the services can reach its addresses.</summary>
    public PublishedCluster? Reached { get; init; }

    /// <summary>Where the services get their cluster. Null when no deployment can start it there.</summary>
    public DeployTarget? Target { get; init; }

    /// <summary>
    /// Whether the folder changes only after the images are built. Its record protects the former nodes until they are removed, and the
    /// next deployment would install a secret that a failed one has left there.
    /// </summary>
    public bool WritesLate { get; init; }

    public IReadOnlyList<string> FolderWarnings { get; init; } = [];

    /// <summary>What a deployment says when the services use a cluster that it can't start.</summary>
    public string? DeployWarning { get; init; }
}
