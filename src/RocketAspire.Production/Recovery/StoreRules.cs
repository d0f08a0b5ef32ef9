using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Operations;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Running;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Recovery;

/// <summary>Refuses the settings with which a rebuilt store wouldn't be whole.</summary>
internal static class StoreRules
{
    private static readonly string[] LayoutOfReplica = [BrokerConf.MappedFileSizeCommitLog.Name];

    /// <summary>A master also gets the queues and timers of its slave.</summary>
    private static readonly string[] LayoutOfMaster =
        [.. LayoutOfReplica, "mappedFileSizeConsumeQueue", "mappedFileSizeTimerLog", "timerPrecisionMs", "maxHashSlotNum", "maxIndexNum"];

    /// <summary>Each key, with the part of its value that puts queues, tables, timers, transactions, index or pops into RocksDB.</summary>
    private static readonly (string Key, string Value)[] InRocksDb =
    [
        ("storeType", "RocksDB"), ("configManagerVersion", "v2"), ("rocksdbCQDoubleWriteEnable", "true"), ("timerRocksDBEnable", "true"),
        ("transRocksDBEnable", "true"), ("indexRocksDBEnable", "true"), ("popConsumerKVServiceEnable", "true"),
    ];

    /// <exception cref="ToolException">The target couldn't read the source's files.</exception>
    public static void DemandSameLayout(RecordedNode target, RecordedNode source)
    {
        var keys = target.Broker!.IsMaster ? LayoutOfMaster : LayoutOfReplica;
        var other = keys.FirstOrDefault(key => BoundSettings.ValueOf(target.Settings, key) != BoundSettings.ValueOf(source.Settings, key));
        if (other is null) return;
        throw new ToolException(ToolExit.Failed, $"{target.Name} couldn't read the files of {source.Name}, because they differ in {other}; "
            + $"give it the same value in {RecordFile.Name} and in the AppHost, publish, and install");
    }

    /// <exception cref="ToolException">The node has such a store, whose files change while they are copied.</exception>
    public static void DemandNoRocksDb(RunningNode node)
    {
        foreach (var (key, part) in InRocksDb)
        {
            var value = node.Settings.GetValueOrDefault(key) ?? node.Node.Settings.Get(key);
            if (value?.Contains(part, StringComparison.OrdinalIgnoreCase) != true) continue;
            throw new ToolException(ToolExit.Failed, $"{node.Name} keeps data in RocksDB ({key}={value}), which this command can neither "
                + "copy from a running broker nor repair; follow \"Copy a store by hand\" in docs/recovery.md");
        }
    }

    /// <summary>For a node that will build its queues from the log.</summary>
    /// <param name="survivor">Tells the size of the log, and the release that runs, which a folder needn't pin.</param>
    /// <exception cref="ToolException">The node would read only the last files.</exception>
    public static void DemandWholeLogIsRead(RecordedNode target, RunningNode survivor, ApacheRelease? pinned)
    {
        var runtime = survivor.Runtime;
        var readsAll = runtime.Release < HiddenMessageCheck.FirstWithLimit && !(pinned >= HiddenMessageCheck.FirstWithLimit);
        if (readsAll || runtime.DeclaresCapabilities) return;

        var files = (runtime.LogEnd - runtime.LogStart ?? 0) / target.Broker!.Settings.Get(BrokerConf.MappedFileSizeCommitLog) + 1;
        // The log grows until the copy begins.
        var needed = (2 * files) + HiddenMessageCheck.DefaultFiles;
        var isSet = int.TryParse(target.Settings.Get(ProductionSettings.RecoveredFiles), out var limit);
        if (limit >= needed) return;
        var step = isSet ? $"remove your own value or raise it to at least {needed}, and publish" : "publish with this version";
        var release = pinned < HiddenMessageCheck.FirstWithLimit ? $" for RocketMQ {runtime.Release}, which {survivor.Name} runs," : "";
        throw new ToolException(ToolExit.Failed, $"{target.Name} would build its queues from only the last files of its log, because its "
            + $"{ProductionSettings.RecoveredFiles} is too small; first {step}{release} into the same folder, and install that");
    }
}
