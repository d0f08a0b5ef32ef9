using RocketAspire.Hosting.Topology;
using RocketAspire.Production.Publishing.Hosts;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing;

/// <summary>
/// Puts the repair of <see cref="ReleaseDefects.OffsetsNotCopied"/> into start scripts. It is no file of its own, so that mounts and
/// installation are the same with and without it.
/// </summary>
/// <remarks>Scripts have its functions only while the repair is on, so turning it on or off changes the brokers' revisions.</remarks>
internal static class OffsetsRepair
{
    /// <summary>Defines the shell function <c>repair_offsets</c>.</summary>
    public static string Functions => HostScripts.Read("Shared.offsets-repair.sh").Split('\n', 2)[1];

    /// <param name="release">Null: unknown, so the script decides from the jars that it finds.</param>
    public static bool Fits(ClusterTopology topology, ApacheRelease? release) =>
        (release is null || ReleaseDefects.OffsetsNotCopied.Affects(release.Value)) && ReplicatedBrokers(topology).Any();

    public static IEnumerable<BrokerNode> ReplicatedBrokers(ClusterTopology topology) => topology.Brokers
        .GroupBy(static broker => broker.BrokerName).Where(static group => group.Count() > 1).SelectMany(static group => group);

    /// <summary>The mounted settings are read-only, so the agent lies beside their copy.</summary>
    public static string InContainer(string script) => Insert(script, "# The addresses of the group's nodes", """
        # The first process of a container would ignore a stop during the compilation.
        trap 'exit 143' TERM INT
        [ "$launcher" != mqbroker ] || repair_offsets "$file" "$HOME/offsets-repair"
        """);

    /// <summary>The brokers of a host share their home, so each gets a folder that is named after its settings.</summary>
    public static string OnHost(string script) => Insert(script, "# RocketMQ 4.9 needs these permissions", """
        [ "$launcher" != mqbroker ] || repair_offsets "$conf" "$private.offsets-repair"
        """);

    private static string Insert(string script, string before, string call) =>
        script.Insert(script.IndexOf(before, StringComparison.Ordinal), $"{Functions}{call.ReplaceLineEndings("\n")}\n\n");
}
