using System.Globalization;
using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Lint;

internal static class BrokerRules
{
    public const string WaitsForNoSlave =
        "SYNC_MASTER waits for no slave from 5.0 on unless inSyncReplicas=2 (with totalReplicas=2) is set too";

    /// <summary>Many guides give 300000 as a number of entries, but the key with the spelling "mapped" counts bytes.</summary>
    private const int EntriesOfOldGuides = 300_000;

    private const int QueueEntryBytes = 20;

    private static readonly string[] ControllerSwitches = ["allAckInSyncStateSet", "asyncLearner", "syncFromLastFile"];
    private static readonly string[] SlaveSwitches = ["enableSlaveActingMaster", "enableAutoInSyncReplicas"];

    public static IEnumerable<ConfProblem> Check(PropertiesFile file)
    {
        var settings = BrokerSettings.Read(file, out _);
        return
        [
            .. settings.Get(BrokerConf.EnableDLegerCommitLog) ? DLedger(file, settings)
                : settings.IsControlled ? Controlled(file, settings)
                : MasterSlave(file, settings),
            .. OtherModes(file, settings),
            .. Sizes(file, settings),
            .. Times(file, settings),
            .. Disk(file, settings),
            .. FirstUsers(file, settings),
            .. settings.ReleaseProblems(),
        ];
    }

    /// <summary>What is right on RocketMQ 4 and harmful on 5. A file doesn't say which of them reads it.</summary>
    public static IEnumerable<ConfProblem> Advice(PropertiesFile file)
    {
        var settings = BrokerSettings.Read(file, out _);
        var isSlave = settings.Get(BrokerConf.BrokerRole) == BrokerRole.Slave && !settings.Get(BrokerConf.EnableDLegerCommitLog);
        if (!isSlave || settings.Get(BrokerConf.SlaveReadEnable) || settings.Get(BrokerConf.BehaveLike)?.Release.Major < 5) yield break;
        yield return Warn(
            file,
            settings.IsSet(BrokerConf.SlaveReadEnable) ? BrokerConf.SlaveReadEnable : BrokerConf.BrokerRole,
            "from 5.0 on this slave serves no reads, so consumers wait while its master is gone; write slaveReadEnable=true");
    }

    private static IEnumerable<ConfProblem> MasterSlave(PropertiesFile file, BrokerSettings settings)
    {
        var role = settings.Get(BrokerConf.BrokerRole);
        var inSync = settings.Get(BrokerConf.InSyncReplicas);
        var readsInSync = settings.Get(BrokerConf.BehaveLike)?.Ignores(BrokerConf.InSyncReplicas) != true;
        if (role == BrokerRole.SyncMaster && inSync < 2 && readsInSync)
        {
            yield return Warn(
                file,
                settings.IsSet(BrokerConf.InSyncReplicas) ? BrokerConf.InSyncReplicas : BrokerConf.BrokerRole,
                WaitsForNoSlave
            );
        }
        if (role == BrokerRole.SyncMaster && inSync > Math.Max(settings.Get(BrokerConf.TotalReplicas), 1) && inSync >= 2)
        {
            yield return Error(
                file,
                BrokerConf.InSyncReplicas,
                $"{inSync} copies are to be waited for, but totalReplicas is {settings.Get(BrokerConf.TotalReplicas)}"
            );
        }
        if (role != BrokerRole.SyncMaster && settings.IsSet(BrokerConf.InSyncReplicas))
            yield return Warn(file, BrokerConf.InSyncReplicas, $"has no effect: {BrokerConf.BrokerRole.Format(role)} waits for no slave");
        if (role == BrokerRole.Slave && settings.IsSet(BrokerConf.TotalReplicas))
            yield return Warn(file, BrokerConf.TotalReplicas, "has no effect on a SLAVE");
        if (role != BrokerRole.Slave && settings.Get(BrokerConf.BrokerId) != 0)
            yield return Warn(file, BrokerConf.BrokerId, $"has no effect: a master is always 0; write brokerRole=SLAVE if it is one");
        if (role != BrokerRole.Slave && settings.Get(BrokerConf.HaMasterAddress).Length > 0)
            yield return Warn(file, BrokerConf.HaMasterAddress, "has no effect on a master");
        if (
            settings.Get(BrokerConf.TransientStorePoolEnable)
            && (role == BrokerRole.Slave || settings.Get(BrokerConf.FlushDiskType) == FlushDiskType.SyncFlush)
        )
        {
            yield return Warn(file, BrokerConf.TransientStorePoolEnable, "has no effect except on a master with ASYNC_FLUSH");
        }
        foreach (
            var key in (BrokerConfKey[])
                [BrokerConf.DLegerGroup, BrokerConf.DLegerPeers, BrokerConf.DLegerSelfId, BrokerConf.PreferredLeaderId]
        )
        {
            if (settings.IsSet(key)) yield return Warn(file, key, "has no effect without enableDLegerCommitLog=true");
        }
    }

    /// <summary>Settings that only another mode reads.</summary>
    private static IEnumerable<ConfProblem> OtherModes(PropertiesFile file, BrokerSettings settings)
    {
        if (settings.Get(BrokerConf.EnableControllerMode))
        {
            if (settings.Get(BrokerConf.HaMasterAddress).Length > 0)
                yield return Warn(file, BrokerConf.HaMasterAddress, "contradicts enableControllerMode: the controllers name the master");
            yield break;
        }

        const string withoutControllers = "has no effect without enableControllerMode=true";
        if (settings.IsSet(BrokerConf.ControllerAddr)) yield return Warn(file, BrokerConf.ControllerAddr, withoutControllers);
        foreach (var key in ControllerSwitches.Select(BrokerConf.Find).OfType<BrokerConfKey>().Where(key => IsOn(file, key)))
            yield return Warn(file, key, withoutControllers);
        if (!settings.Get(BrokerConf.EnableDLegerCommitLog))
        {
            var least = settings.Get(BrokerConf.MinInSyncReplicas);
            if (least > settings.Get(BrokerConf.InSyncReplicas))
                yield return Warn(file, BrokerConf.MinInSyncReplicas, $"only lowers inSyncReplicas; for {least} copies, raise that");
            yield break;
        }

        foreach (var key in SlaveSwitches.Select(BrokerConf.Find).OfType<BrokerConfKey>().Where(key => IsOn(file, key)))
            yield return Warn(file, key, "is for masters with slaves, and a DLedger group elects its leader; leave the line out");
    }

    public static bool IsOn(PropertiesFile file, BrokerConfKey key) => bool.TryParse(file.Get(key.Name), out var isOn) && isOn;

    private static IEnumerable<ConfProblem> Controlled(PropertiesFile file, BrokerSettings settings)
    {
        if (settings.Get(BrokerConf.ControllerAddr).Length == 0)
            yield return Error(file, BrokerConf.EnableControllerMode, "a node in this mode needs controllerAddr too");
        // Apache's examples write SLAVE, which is what each node is until the controller has chosen.
        if (settings.IsSet(BrokerConf.BrokerRole) && settings.Get(BrokerConf.BrokerRole) != BrokerRole.Slave)
            yield return Warn(file, BrokerConf.BrokerRole, "has no effect: the controller chooses the master; leave the line out");
        // Our own engine waits for a majority whatever is set.
        if (settings.HasPeers) yield break;
        if (!settings.Get(BrokerConf.AllAckInSyncStateSet) || settings.Get(BrokerConf.MinInSyncReplicas) < 2)
        {
            yield return Warn(
                file,
                BrokerConf.EnableControllerMode,
                "the next master may lack acknowledged messages unless allAckInSyncStateSet=true and minInSyncReplicas=2 are set too"
            );
        }
        else if (settings.IsSet(BrokerConf.InSyncReplicas))
        {
            yield return Warn(file, BrokerConf.InSyncReplicas, "has no effect: allAckInSyncStateSet waits for all copies that are in sync");
        }
    }

    private static IEnumerable<ConfProblem> DLedger(PropertiesFile file, BrokerSettings settings)
    {
        foreach (
            var key in (BrokerConfKey[])
                [
                    BrokerConf.BrokerId,
                    BrokerConf.BrokerRole,
                    BrokerConf.InSyncReplicas,
                    BrokerConf.TotalReplicas,
                    BrokerConf.HaListenPort,
                    BrokerConf.HaMasterAddress,
                ]
        )
        {
            if (settings.IsSet(key)) yield return Warn(file, key, "has no effect on a DLedger node; leave the line out");
        }
        foreach (var key in (BrokerConfKey<string>[])[BrokerConf.DLegerGroup, BrokerConf.DLegerPeers, BrokerConf.DLegerSelfId])
        {
            if (settings.Get(key).Length == 0)
                yield return Error(file, BrokerConf.EnableDLegerCommitLog, $"a DLedger node needs {key.Name} too");
        }
        if (settings.Get(BrokerConf.EnableControllerMode))
            yield return Error(file, BrokerConf.EnableControllerMode, "a broker is either a DLedger node or led by a controller, not both");
        if (
            settings.IsSet(BrokerConf.BrokerName)
            && settings.IsSet(BrokerConf.DLegerGroup)
            && settings.Get(BrokerConf.BrokerName) != settings.Get(BrokerConf.DLegerGroup)
        )
        {
            yield return Warn(
                file,
                BrokerConf.DLegerGroup,
                $"is not the brokerName ({settings.Get(BrokerConf.BrokerName)}); tools take them for one"
            );
        }
        var text = settings.Get(BrokerConf.DLegerPeers);
        var peers = NodeView.Peers(text).ToList();
        // The rules for addresses report a list that can't be read.
        if (peers.Count == 0 || peers.Count != text.Split(';', StringSplitOptions.RemoveEmptyEntries).Length) yield break;
        if (peers.Count < 3)
        {
            yield return Warn(
                file,
                BrokerConf.DLegerPeers,
                $"{peers.Count} nodes: a group needs three at least to outlive the loss of one"
            );
        }
        else if (peers.Count % 2 == 0)
        {
            yield return Warn(file, BrokerConf.DLegerPeers, $"{peers.Count} nodes outlive no more losses than {peers.Count - 1} would");
        }
        foreach (var key in (BrokerConfKey<string>[])[BrokerConf.DLegerSelfId, BrokerConf.PreferredLeaderId])
        {
            if (settings.Get(key) is not { Length: > 0 } id || AddressRules.IsPlaceholder(id) || peers.Exists(p => p.Id == id)) continue;
            var message = $"{id} is not among dLegerPeers";
            yield return key == BrokerConf.DLegerSelfId ? Error(file, key, message) : Warn(file, key, message);
        }
    }

    private static IEnumerable<ConfProblem> Sizes(PropertiesFile file, BrokerSettings settings)
    {
        if (settings.IsSet(BrokerConf.MappedFileSizeConsumeQueue))
        {
            var bytes = settings.Get(BrokerConf.MappedFileSizeConsumeQueue);
            if (bytes == EntriesOfOldGuides)
            {
                yield return Warn(
                    file,
                    BrokerConf.MappedFileSizeConsumeQueue,
                    $"counts bytes, 20 an entry: these are {bytes / QueueEntryBytes} entries a file; keep the value, because a broker "
                        + "doesn't load a store whose files have another size"
                );
            }
            else if (bytes % QueueEntryBytes != 0)
            {
                yield return Warn(
                    file,
                    BrokerConf.MappedFileSizeConsumeQueue,
                    $"an entry has 20 bytes: it is rounded up to {((long)bytes + QueueEntryBytes - 1) / QueueEntryBytes * QueueEntryBytes}"
                );
            }
        }
        if (settings.Get(BrokerConf.MaxMessageSize) >= settings.Get(BrokerConf.MappedFileSizeCommitLog))
        {
            yield return Error(
                file,
                settings.IsSet(BrokerConf.MaxMessageSize) ? BrokerConf.MaxMessageSize : BrokerConf.MappedFileSizeCommitLog,
                $"a message of {settings.Get(BrokerConf.MaxMessageSize)} bytes fits in no log file of "
                    + $"{settings.Get(BrokerConf.MappedFileSizeCommitLog)}; lower maxMessageSize, because a store keeps its file size"
            );
        }
    }

    /// <summary>Many guides raise this ratio against "disk full", but another limit stops the sends.</summary>
    private static IEnumerable<ConfProblem> Disk(PropertiesFile file, BrokerSettings settings)
    {
        var (ratio, full) = (BrokerConf.DiskMaxUsedSpaceRatio, BrokerConf.DiskSpaceWarningLevelRatio);
        if (!int.TryParse(file.Get(ratio.Name), CultureInfo.InvariantCulture, out var percent)) yield break;
        if (percent <= settings.Get(ratio) && percent <= settings.Get(full)) yield break;
        yield return Warn(
            file,
            ratio,
            "only says when old files are deleted early, at 95 % at most; Apache's broker still refuses sends with \"disk full\" above "
                + "90 %, so make room on the disk");
    }

    private static IEnumerable<ConfProblem> FirstUsers(PropertiesFile file, BrokerSettings settings)
    {
        var users = AuthConf.ReadFirstUsers(settings, out var unreadable);
        if (unreadable is var (key, text)) yield return Error(file, key, text);
        if (users is not [var first, var inner] || first.AccessKey != inner.AccessKey || first.SecretKey == inner.SecretKey) yield break;
        yield return Error(
            file,
            AuthConf.InnerClientAuthenticationCredentials,
            "gives the user of initAuthenticationUser another password, so other nodes refuse this one; write the same password in both");
    }

    private static IEnumerable<ConfProblem> Times(PropertiesFile file, BrokerSettings settings)
    {
        if (settings.Get(BrokerConf.RegisterNameServerPeriod) is < 10_000 or > 60_000)
            yield return Warn(file, BrokerConf.RegisterNameServerPeriod, "is cut to 10000 to 60000 ms");
        foreach (var hour in settings.Get(BrokerConf.DeleteWhen).Split(';', StringSplitOptions.RemoveEmptyEntries))
        {
            if (hour.Length != 2 || !int.TryParse(hour, NumberStyles.None, CultureInfo.InvariantCulture, out var h) || h > 23)
                yield return Warn(file, BrokerConf.DeleteWhen, $"'{hour}' is no hour from 00 to 23: nothing is deleted then");
        }
    }

    private static ConfProblem Warn(PropertiesFile file, BrokerConfKey key, string message) =>
        new(LineOf(file, key), ConfSeverity.Warning, key.Name, message);

    private static ConfProblem Error(PropertiesFile file, BrokerConfKey key, string message) =>
        new(LineOf(file, key), ConfSeverity.Error, key.Name, message);

    private static int LineOf(PropertiesFile file, BrokerConfKey key) => file.TryGet(key.Name, out var line) ? line.Line : 1;
}
