using System.Globalization;

namespace RocketAspire.Protocol.Config;

/// <param name="Releases">As the manual writes them: <c>5.5.0</c>, <c>5.3</c>, <c>5.x</c>, <c>5.3 to 5.5</c> or <c>before 5.3</c>.</param>
/// <param name="Needs">The defect appears only in a cluster with all of these.</param>
/// <param name="Symptom">Whole sentences that say what goes wrong.</param>
/// <param name="WayOut">Whole sentences that say what to do.</param>
internal sealed record ReleaseDefect(string Releases, ClusterTraits Needs, string Symptom, string WayOut)
{
    private const string Before = "before ";

    private static readonly (ClusterTraits Trait, string Name)[] TraitNames =
    [
        (ClusterTraits.Replicas, "replicas"),
        (ClusterTraits.DLedger, "DLedger"),
        (ClusterTraits.Controllers, "controllers"),
        (ClusterTraits.Accounts, "accounts"),
        (ClusterTraits.UnlistedPeers, "accounts on a shared address"),
        (ClusterTraits.Proxy, "a proxy"),
        (ClusterTraits.TopicAttributes, "topic attributes"),
        (ClusterTraits.LiteTopics, "Lite topics"),
        (ClusterTraits.PoppingGroups, "groups that pop"),
        (ClusterTraits.PopInRocksDb, "popConsumerKVServiceEnable"),
        (ClusterTraits.LinuxArm64, "Linux on arm64"),
    ];

    /// <summary>Whether it loses messages or offsets, or stops a cluster's work, and RocketAspire can't prevent that.</summary>
    public bool IsWarned { get; init; }

    /// <summary>Whether the embedded engine reproduces this warned defect with <c>behaveLike</c>.</summary>
    public bool IsImitated { get; init; }

    /// <summary><see cref="Needs"/> in words, to follow a release: <c> with DLedger and Lite topics</c>, or empty.</summary>
    public string Condition => Needs == ClusterTraits.None
        ? ""
        : " with " + string.Join(" and ", TraitNames.Where(one => Needs.HasFlag(one.Trait)).Select(static one => one.Name));

    public bool Affects(ApacheRelease release)
    {
        if (Releases.StartsWith(Before, StringComparison.Ordinal)) return release < Bound(Releases[Before.Length..], 0);
        var ends = Releases.Split(" to ");
        return release >= Bound(ends[0], 0) && release <= Bound(ends[^1], int.MaxValue);
    }

    public string Describe(ApacheRelease release) => $"RocketMQ {release}{Condition}: {Symptom} {WayOut}";

    /// <param name="open">The value of each part that the name leaves open.</param>
    private static ApacheRelease Bound(string name, int open)
    {
        var parts = name.Split('.');
        return new(Part(0), Part(1), Part(2));

        int Part(int index) => index < parts.Length && parts[index] != "x" ? int.Parse(parts[index], CultureInfo.InvariantCulture) : open;
    }
}
