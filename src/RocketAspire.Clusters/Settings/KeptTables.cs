using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Platform;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Settings;

/// <summary>
/// Keeps a broker of a local run with the tables in its kept store. It matters for Apache's brokers and for those that imitate them.
/// </summary>
/// <remarks>
/// Of the table settings, only enableLmq may be turned on. A pipeline that publishes into an empty folder has no record, and so switches
/// the file of offsets in either direction when its release changes. The file that a start replaces stays as NAME.replaced.
/// </remarks>
internal static class KeptTables
{
    /// <summary>A copy of a store gives both offset files almost the same time, which says nothing about their order.</summary>
    private static readonly TimeSpan ClearlyNewer = TimeSpan.FromSeconds(5);

    /// <summary>The planned settings, with each of <see cref="TableSettings"/> that the store needs and the plan leaves open.</summary>
    public static PropertiesFile Keep(BrokerNode node, ClusterTopology topology, string dataPath)
    {
        var kept = Losses(node, topology, dataPath).Where(loss => node.Conf.Get(loss.Key) is null);
        return PropertiesFile.From(node.Conf.Lines.Select(static line => KeyValuePair.Create(line.Key, line.Value))
            .Concat(kept.Select(static loss => KeyValuePair.Create(loss.Key, loss.Before))));
    }

    /// <exception cref="RocketMQSettingException">The plan would separate a broker from its tables.</exception>
    public static void Check(ClusterTopology topology, string dataPath)
    {
        foreach (var node in topology.Brokers)
        {
            var withKept = new BrokerNode(node.Name, node.Host, Keep(node, topology, dataPath));
            if (Losses(withKept, topology, dataPath) is not [var (key, before, after), ..]) continue;
            throw new RocketMQSettingException(
                $"{key} of {node.Name} was {before} when it wrote its kept store, and with {after} it would "
                + $"not find its offsets, topics, groups or accounts; keep the value, or start with another data folder than {dataPath}");
        }
    }

    /// <summary>
    /// Gives a stopped broker the offsets of its last run in the file that it will read. Containers and published nodes do the same with
    /// <c>carry_offsets</c> in <c>access.sh</c>.
    /// </summary>
    public static void CarryOffsets(BrokerNode node, ClusterTopology topology, Action<string> report)
    {
        if (!HasApacheTables(topology) || !IsHere(node)) return;
        var (plain, lmq) = (FileOf(node, TableSettings.OffsetsFile), FileOf(node, TableSettings.LmqOffsetsFile));
        var (wanted, other) = TableSettings.HasLmq(node.Conf) ? (lmq, plain) : (plain, lmq);
        if (WithBackup(other) is not { } source) return;
        if (WithBackup(wanted) is { } current)
        {
            if (source.LastWriteTimeUtc - current.LastWriteTimeUtc < ClearlyNewer) return;
            current.CopyTo(wanted + ".replaced", overwrite: true);
        }

        using (var copy = File.Create(wanted + ".new"))
        {
            copy.Write(File.ReadAllBytes(source.FullName));
            copy.Flush(flushToDisk: true);
        }

        SystemFiles.Current.Replace(wanted + ".new", wanted);
        report($"{node.Name}: {TableSettings.EnableLmq} has changed, so its offsets move from {source.Name} to {Path.GetFileName(wanted)}");
    }

    private static bool HasApacheTables(ClusterTopology topology) => topology.Abilities != BrokerAbilities.OfEngine;

    /// <summary>A container's store has a path of the container.</summary>
    private static bool IsHere(BrokerNode node) => node.Disk is null;

    private static string FileOf(BrokerNode node, string name) => Path.Combine(node.StoreDirectory, "config", name);

    /// <summary>A broker reads the backup when the file is missing or empty.</summary>
    private static FileInfo? WithBackup(string path) =>
        new[] { new FileInfo(path), new FileInfo(path + ".bak") }.FirstOrDefault(static file => file is { Exists: true, Length: > 0 });

    private static List<(string Key, string Before, string After)> Losses(BrokerNode node, ClusterTopology topology, string dataPath)
    {
        var hasNoStore = IsHere(node) && !Directory.Exists(node.StoreDirectory);
        var file = DataFolder.ConfigFile(dataPath, node);
        if (!HasApacheTables(topology) || hasNoStore || !File.Exists(file)) return [];
        var old = NodeSettingsFile.Read(file, SettingsCatalogue.Broker);
        return
        [
            .. from key in TableSettings.All
               let before = TableSettings.ValueOf(old, key, null)
               let after = TableSettings.ValueOf(node.Conf, key, null)
               where TableSettings.LosesData(key, before, after)
               select (key, before, after),
        ];
    }
}
