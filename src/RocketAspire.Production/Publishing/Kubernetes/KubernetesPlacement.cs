using RocketAspire.Clusters.Topology;
using RocketAspire.Production.Publishing.Containers;

namespace RocketAspire.Production.Publishing.Kubernetes;

/// <summary>One StatefulSet for the name servers, and one for each group. Each pod has a stable name, and all use the same ports.</summary>
internal sealed class KubernetesPlacement : PublishedPlacement
{
    public const string NameServers = "namesrv";

    /// <summary>The names that no group can have.</summary>
    public static readonly string[] OtherParts =
    [
        NameServers, KubernetesPublisher.Proxy, KubernetesPublisher.Dashboard, KubernetesPublisher.Scripts,
        SetupJob.Name, NetworkRules.Name,
    ];

    public override NodePlace NameServer(int index, string name) =>
        NodePlace.OfNameServer($"{NameServers}-{index}.{NameServers}", LocalPlacement.FirstNameServerPort, ContainerFiles.NameServerFolder);

    public override NodePlace Broker(int group, int member, int ordinal, string name, string brokerName) =>
        new($"{brokerName}-{member}.{brokerName}", LocalPlacement.FirstBrokerPort, Home, PeerPort);

    /// <summary>Why these groups can't be named there, in one line; null when they can.</summary>
    public static string? Problem(ClusterPlan plan) =>
        plan.Groups.FirstOrDefault(g =>
            !IsLabel(g.Name)
            || OtherParts.Contains(g.Name)
        )
            is { } group
            ? $"brokerName {group.Name}: Kubernetes takes up to 52 lower-case letters, digits and hyphens, and other parts are called "
                + string.Join(", ", OtherParts)
            : null;

    // 63 characters are allowed, and the pods' numbers and revisions come behind.
    private static bool IsLabel(string name) =>
        name.Length is > 0 and <= 52
        && name.All(c => c is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-')
        && char.IsLetter(name[0])
        && name[^1] != '-';
}
