namespace RocketAspire.Console.Cluster;

/// <summary>The cluster of a request or page. Its address names the cluster, and else it is the first.</summary>
public sealed class ClusterChoice(ClusterList clusters)
{
    /// <summary>Stays the same when the list changes, as the other services of the page do.</summary>
    public ConsoleCluster Cluster => field ??= clusters.Find(Name) ?? clusters.First;

    /// <summary>The name in the address; null when it names none.</summary>
    public string? Name { get; private set; }

    /// <summary>The cluster that has the page's name now: another after a change of its settings, and null after its removal.</summary>
    public ConsoleCluster? Listed => clusters.Find(Name ?? Cluster.Name);

    /// <summary>Chooses a cluster before anything of it is used.</summary>
    public void Choose(string? name) => Name = name;
}
