using RocketAspire.Clusters.Publishing.Compose;

namespace RocketAspire.Hosting.Deploying;

/// <summary>What Docker or Podman has of a cluster's Compose project.</summary>
/// <param name="Volumes">Their names without the project's.</param>
/// <param name="Owner">The mark of the application that has deployed it; null when none has.</param>
internal sealed record ComposeState(IReadOnlyList<ComposeContainer> Containers, IReadOnlyList<string> Volumes, string? Owner)
{
    public bool IsEmpty => Containers.Count == 0 && Volumes.Count == 0;

    /// <summary>The name servers and brokers.</summary>
    public IEnumerable<ComposeContainer> Nodes =>
        Containers.Where(static one => one.Revision is not null && one.Service != ComposePublisher.ProxyName);
}
