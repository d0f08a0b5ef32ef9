using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Topology;

/// <summary>As <see cref="LocalPlacement"/>, with a proxy beside the nodes when it is wanted and the release has one.</summary>
internal class EmbeddedPlacement(string host, int portOffset, string dataPath, bool hasProxy = true, ImitatedRelease? release = null)
    : LocalPlacement(host, portOffset, dataPath)
{
    private const int ProxyPort = 8081;

    public override ProxyPlace? Proxy { get; } = hasProxy && release?.HasProxy != false ? new(host, ProxyPort + portOffset) : null;

    /// <summary>Whether the user has turned the offsets repair on. Only a release with that defect then runs with it.</summary>
    public bool RepairsOffsets
    {
        get => field && release is not null && ReleaseDefects.OffsetsNotCopied.Affects(release.Release);
        init;
    }

    public override IReadOnlyList<KeyValuePair<string, string>> Defaults =>
        release is null ? base.Defaults
        : RepairsOffsets ? [BrokerConf.BehaveLike.With(release), BrokerConf.RepairState.With(OffsetsRepairState.Applied), .. base.Defaults]
        : [BrokerConf.BehaveLike.With(release), .. base.Defaults];

    internal override ImitatedRelease? BehaveLike => release;

    public override bool Reads(BrokerConfKey key) => base.Reads(key) && release?.Ignores(key) != true;
}
