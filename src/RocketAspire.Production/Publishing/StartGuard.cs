using RocketAspire.Clusters.Topology;
using RocketAspire.Platform;
using RocketAspire.Production.Publishing.Containers;
using RocketAspire.Production.Publishing.Hosts;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing;

/// <summary>
/// Gives <c>guard.sh</c> its input, and reads its verdicts. The guard adds no file, variable or setting to a node: a container of an
/// earlier publish gets it through the mounts that it has, and no revision changes.
/// </summary>
/// <remarks>
/// A failed question proves nothing, so only each slave's own answer lets an empty master start. A held master whose store fills starts
/// only if it has seen the file "recovering" come and go, because the first file of a copy by hand looks like a store that has run.
/// After such a copy it needs a restart. Kubernetes restarts a held container after a day, and the guard then judges the store anew.
/// A slave without a log gets its master's oldest record and an abort file, after which a broker puts the records that it finds into its
/// queues. It can't wait for its master, because a new master waits for it. If the oldest file expires before the slave has copied it,
/// replication stalls.
/// </remarks>
internal static class StartGuard
{
    /// <summary>While a store has this file, it is a partial copy.</summary>
    public const string PartialMarker = "recovering";

    /// <summary>With this file in its store, an empty master starts once without asking its slaves.</summary>
    public const string OverrideMarker = "start-empty";

    /// <summary>A start script that has the guard calls this shell function.</summary>
    public const string Function = "guard_start";

    private const string Refused = "refused: ";

    /// <summary>The functions that start scripts read from <see cref="Publication.AccessScript"/>.</summary>
    public static string Library =>
        string.Join('\n', Publication.AccessText, HostScripts.FunctionsOf("replication.sh"), HostScripts.FunctionsOf("guard.sh"));

    /// <summary>Prints the verdict in a broker's container, and fails when there is none.</summary>
    public static string[] VerdictCommand => ["sh", "-c", "cat ~/start-verdict"];

    /// <summary>Prints the start script in a broker's container, which carries or mounts it.</summary>
    public static string[] ScriptCommand =>
        ["sh", "-c", $"cd {CarriedFiles.Folder} 2>/dev/null || cd {ContainerFiles.ConfigFolder}; cat {ContainerFiles.RunScript}"];

    public static string SettingsOf(NodeFile node, ClusterTopology topology) => node.Conf.Write() + CommentsOf(node.Name, topology);

    /// <summary>The lines that tell the guard a broker's name and peers; none for a node without peers.</summary>
    /// <param name="advice">What a refusal advises; null: <c>rocketmq recover</c>.</param>
    public static string CommentsOf(string node, ClusterTopology topology, string? advice = null)
    {
        var broker = topology.Brokers.FirstOrDefault(one => one.Name == node);
        var peers = topology.Brokers.Where(one => one.BrokerName == broker?.BrokerName && one.Name != node).ToList();
        if (broker is null || peers.Count == 0) return "";

        List<string> lines = ["# The start script reads these comments.", "#guard.node=" + node];
        var release = topology.Abilities.Exact;
        if (broker.IsMaster) lines.Add("#guard.slaves=" + string.Join(' ', peers.Select(one => $"{one.Name}={AddressOf(one, release)}")));
        else if (peers.Find(static one => one.IsMaster) is { } master) lines.Add("#guard.master=" + AddressOf(master, release));
        if (advice is not null) lines.Add("#guard.advice=" + advice);
        return string.Concat(lines.Select(static line => line + "\n"));
    }

    /// <returns>The reason and the next command; null unless the verdict is a refusal.</returns>
    public static string? RefusalIn(string verdict, string folder) =>
        verdict.StartsWith(Refused, StringComparison.Ordinal) ? WithFolder(verdict[Refused.Length..].Trim(), folder) : null;

    /// <summary>A node doesn't know the folder from which it was published.</summary>
    public static string WithFolder(string refusal, string folder) =>
        refusal.Replace("recover FOLDER", "recover " + Shell.Word(folder), StringComparison.Ordinal);

    private static string AddressOf(BrokerNode broker, ApacheRelease? release)
    {
        // RocketMQ 4 ignores the setting.
        var chosenPort = release?.Major == 4 ? 0 : broker.Settings.Get(BrokerConf.HaListenPort);
        return $"{broker.Conf.Get("brokerIP2") ?? broker.Host}:{(chosenPort > 0 ? chosenPort : broker.ListenPort + 1)}";
    }
}
