using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Production.Deploying;

/// <param name="Former">Its folder before this deployment has published into it.</param>
internal sealed record DeployedCluster(string Name, FormerFolder Former, PublishedCluster Content, DeployedApplication Application)
{
    /// <summary>The names of the resources that refer to it.</summary>
    public required IReadOnlyList<string> Services { get; init; }

    public required IReadOnlyDictionary<string, string> SecretParameters { get; init; }

    /// <summary>The names of the secrets that neither the user nor the folder gives.</summary>
    public required IReadOnlyList<string> UnknownSecrets { get; init; }

    /// <summary>Whether the plan ignores the recorded nodes, because the target has confirmed that they hold no message.</summary>
    public bool StartsOver { get; init; }

    public ClusterRecord Record => Content.Record!;

    public string Folder => Former.Path;

    public string Project => Record.Project!;
}
