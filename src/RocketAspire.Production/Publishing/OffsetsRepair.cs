using RocketAspire.Clusters.Topology;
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
    /// <summary>The line of a start script that the repair replaces.</summary>
    private const string Placeholder = "#{offsets-repair}\n";

    /// <summary>Defines the shell function <c>repair_offsets</c>.</summary>
    public static string Functions => HostScripts.FunctionsOf("offsets-repair.sh");

    /// <param name="release">Null: unknown, so the script decides from the jars that it finds.</param>
    public static bool Fits(ClusterTopology topology, ApacheRelease? release) =>
        (release is null || ReleaseDefects.OffsetsNotCopied.Affects(release.Value)) && ReplicatedBrokers(topology).Any();

    public static IEnumerable<BrokerNode> ReplicatedBrokers(ClusterTopology topology) => topology.Brokers
        .GroupBy(static broker => broker.BrokerName).Where(static group => group.Count() > 1).SelectMany(static group => group);

    public static string Without(string script) => script.Replace(Placeholder, "", StringComparison.Ordinal);

    /// <summary>The mounted settings are read-only, so the agent lies beside their copy.</summary>
    public static string InContainer(string script) => Insert(script, """
        # The first process of a container would ignore a stop during the compilation.
        trap 'exit 143' TERM INT
        [ "$launcher" != mqbroker ] || repair_offsets "$file" "$HOME/offsets-repair"
        """);

    /// <summary>The brokers of a host share their home, so each gets a folder that is named after its settings.</summary>
    public static string OnHost(string script) => Insert(script, """
        [ "$launcher" != mqbroker ] || repair_offsets "$conf" "$private.offsets-repair"
        """);

    private static string Insert(string script, string call) =>
        script.Replace(Placeholder, $"{Functions}{call.ReplaceLineEndings("\n")}\n\n", StringComparison.Ordinal);
}
