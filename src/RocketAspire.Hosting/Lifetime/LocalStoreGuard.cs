using RocketAspire.Clusters.Topology;
using RocketAspire.Production.Publishing;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Hosting.Lifetime;

/// <summary>The rules of <see cref="StartGuard"/> for stores on this machine. It reads the slaves' folders, so no master waits.</summary>
/// <remarks>It serves a local distribution, and gives a new slave no first record. Local containers run the published guard.</remarks>
internal static class LocalStoreGuard
{
    /// <summary>The files of logs and queues are named after their offsets.</summary>
    private const int OffsetDigits = 20;

    /// <param name="recoversItself">Whether an empty master takes the log of its slave.</param>
    public static void Check(BrokerNode broker, ClusterTopology topology, bool recoversItself)
    {
        var marker = Path.Combine(broker.StoreDirectory, StartGuard.PartialMarker);
        if (File.Exists(marker))
        {
            throw RocketMQSettingException.OfMachine(
                $"the store of {broker.Name} is a partial copy; complete the copy, and then delete {marker}");
        }

        if (recoversItself || !broker.IsMaster) return;
        try
        {
            CheckMaster(broker, topology.Brokers.Where(one => one.BrokerName == broker.BrokerName && !one.IsMaster));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw RocketMQSettingException.OfMachine($"the stores of {broker.BrokerName} can't be compared", e);
        }
    }

    /// <summary>An override counts for one start.</summary>
    public static void UseUpOverride(BrokerNode broker)
    {
        if (File.Exists(OverrideOf(broker))) File.Delete(OverrideOf(broker));
    }

    private static string OverrideOf(BrokerNode broker) => Path.Combine(broker.StoreDirectory, StartGuard.OverrideMarker);

    private static void CheckMaster(BrokerNode master, IEnumerable<BrokerNode> slaves)
    {
        if (File.Exists(OverrideOf(master)) || HasRun(master)) return;
        var filled = slaves.FirstOrDefault(HasLog);
        if (filled is null) return;
        throw RocketMQSettingException.OfMachine(
            $"{master.Name} has an empty store, and its slave {filled.Name} has messages that a start would lose; stop the "
            + $"AppHost, and replace {master.StoreDirectory} with a copy of {filled.StoreDirectory}, or delete both");
    }

    private static bool HasRun(BrokerNode broker)
    {
        if (HasLog(broker)) return true;
        var hasLostItsLog = HasOffsetFiles(Path.Combine(broker.StoreDirectory, "consumequeue"), SearchOption.AllDirectories);
        return !hasLostItsLog && File.Exists(Path.Combine(broker.StoreDirectory, "checkpoint"));
    }

    private static bool HasLog(BrokerNode broker)
    {
        var folders = broker.Conf.Get(BrokerConf.StorePathCommitLog.Name) ?? Path.Combine(broker.StoreDirectory, "commitlog");
        return folders.Split(',').Any(static folder => HasOffsetFiles(folder, SearchOption.TopDirectoryOnly));
    }

    private static bool HasOffsetFiles(string folder, SearchOption depth) => Directory.Exists(folder)
        && new DirectoryInfo(folder).EnumerateFiles("*", depth)
            .Any(static file => file.Name.Length == OffsetDigits && file.Name.All(char.IsAsciiDigit));
}
