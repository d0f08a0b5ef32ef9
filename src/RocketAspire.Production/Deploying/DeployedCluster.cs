using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Production.Deploying;

/// <summary>A cluster that is deployed with its application.</summary>
/// <param name="Former">Its folder before this deployment has published into it.</param>
/// <param name="Content">What this deployment publishes.</param>
internal sealed record DeployedCluster(string Name, FormerFolder Former, PublishedCluster Content, DeployedApplication Application)
{
    /// <summary>The names of the resources that refer to it.</summary>
    public required IReadOnlyList<string> Services { get; init; }

    /// <inheritdoc cref="PublishRequest.SecretParameters"/>
    public required IReadOnlyDictionary<string, string> SecretParameters { get; init; }

    /// <summary>The names of the secrets that neither the user nor the folder gives.</summary>
    public required IReadOnlyList<string> UnknownSecrets { get; init; }

    /// <summary>Whether the plan ignores the recorded nodes, because the target has confirmed that they hold no message.</summary>
    public bool StartsOver { get; init; }

    public ClusterRecord Record => Content.Record!;

    public string Folder => Former.Path;

    /// <summary>The Compose project, or the namespace on Kubernetes.</summary>
    public string Project => Record.Project!;
}
