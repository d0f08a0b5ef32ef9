using System.Globalization;
using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Lint;

internal sealed class BrokerRules(PropertiesFile file)
{
    public const string WaitsForNoSlave =
        "SYNC_MASTER waits for no slave from 5.0 on unless inSyncReplicas=2 (with totalReplicas=2) is set too";

    /// <summary>Many guides give 300000 as a number of entries, but the key with the spelling "mapped" counts bytes.</summary>
    private const int EntriesOfOldGuides = 300_000;

    private const int QueueEntryBytes = 20;

    private static readonly string[] ControllerSwitches = ["allAckInSyncStateSet", "asyncLearner", "syncFromLastFile"];
    private static readonly string[] SlaveSwitches = ["enableSlaveActingMaster", "enableAutoInSyncReplicas"];

    private readonly BrokerSettings _settings = BrokerSettings.Read(file, out _);

    public IEnumerable<ConfProblem> Check() =>
    [
        .. _settings.Get(BrokerConf.EnableDLegerCommitLog) ? DLedger() : _settings.IsControlled ? Controlled() : MasterSlave(),
        .. OtherModes(),
        .. Sizes(),
        .. Times(),
        .. Disk(),
        .. FirstUsers(),
        .. _settings.ReleaseProblems(),
    ];

    /// <summary>What is right on RocketMQ 4 and harmful on 5. A file doesn't say which of them reads it.</summary>
    public IEnumerable<ConfProblem> Advice()
    {
        var isSlave = _settings.Get(BrokerConf.BrokerRole) == BrokerRole.Slave && !_settings.Get(BrokerConf.EnableDLegerCommitLog);
        if (!isSlave || _settings.Get(BrokerConf.SlaveReadEnable) || _settings.Get(BrokerConf.BehaveLike)?.Release.Major < 5) yield break;
        yield return Warn(
            _settings.IsSet(BrokerConf.SlaveReadEnable) ? BrokerConf.SlaveReadEnable : BrokerConf.BrokerRole,
            "from 5.0 on this slave serves no reads, so consumers wait while its master is gone; write slaveReadEnable=true");
    }

    private IEnumerable<ConfProblem> MasterSlave()
    {
        var role = _settings.Get(BrokerConf.BrokerRole);
        var inSync = _settings.Get(BrokerConf.InSyncReplicas);
        var readsInSync = _settings.Get(BrokerConf.BehaveLike)?.Ignores(BrokerConf.InSyncReplicas) != true;
        if (role == BrokerRole.SyncMaster && inSync < 2 && readsInSync)
        {
            yield return Warn(
                _settings.IsSet(BrokerConf.InSyncReplicas) ? BrokerConf.InSyncReplicas : BrokerConf.BrokerRole,
                WaitsForNoSlave
            );
        }
        if (role == BrokerRole.SyncMaster && inSync > Math.Max(_settings.Get(BrokerConf.TotalReplicas), 1) && inSync >= 2)
        {
            yield return Error(
                BrokerConf.InSyncReplicas,
                $"{inSync} copies are to be waited for, but totalReplicas is {_settings.Get(BrokerConf.TotalReplicas)}"
            );
        }
        if (role != BrokerRole.SyncMaster && _settings.IsSet(BrokerConf.InSyncReplicas))
            yield return Warn(BrokerConf.InSyncReplicas, $"has no effect: {BrokerConf.BrokerRole.Format(role)} waits for no slave");
        if (role == BrokerRole.Slave && _settings.IsSet(BrokerConf.TotalReplicas))
            yield return Warn(BrokerConf.TotalReplicas, "has no effect on a SLAVE");
        if (role != BrokerRole.Slave && _settings.Get(BrokerConf.BrokerId) != 0)
            yield return Warn(BrokerConf.BrokerId, $"has no effect: a master is always 0; write brokerRole=SLAVE if it is one");
        if (role != BrokerRole.Slave && _settings.Get(BrokerConf.HaMasterAddress).Length > 0)
            yield return Warn(BrokerConf.HaMasterAddress, "has no effect on a master");
        if (
            _settings.Get(BrokerConf.TransientStorePoolEnable)
            && (role == BrokerRole.Slave || _settings.Get(BrokerConf.FlushDiskType) == FlushDiskType.SyncFlush)
        )
        {
            yield return Warn(BrokerConf.TransientStorePoolEnable, "has no effect except on a master with ASYNC_FLUSH");
        }
        foreach (
            var key in (BrokerConfKey[])
                [BrokerConf.DLegerGroup, BrokerConf.DLegerPeers, BrokerConf.DLegerSelfId, BrokerConf.PreferredLeaderId]
        )
        {
            if (_settings.IsSet(key)) yield return Warn(key, "has no effect without enableDLegerCommitLog=true");
        }
    }

    /// <summary>Settings that only another mode reads.</summary>
    private IEnumerable<ConfProblem> OtherModes()
    {
        if (_settings.Get(BrokerConf.EnableControllerMode))
        {
            if (_settings.Get(BrokerConf.HaMasterAddress).Length > 0)
                yield return Warn(BrokerConf.HaMasterAddress, "contradicts enableControllerMode: the controllers name the master");
            yield break;
        }

        const string withoutControllers = "has no effect without enableControllerMode=true";
        if (_settings.IsSet(BrokerConf.ControllerAddr)) yield return Warn(BrokerConf.ControllerAddr, withoutControllers);
        foreach (var key in ControllerSwitches.Select(BrokerConf.Find).OfType<BrokerConfKey>().Where(key => IsOn(file, key)))
            yield return Warn(key, withoutControllers);
        if (!_settings.Get(BrokerConf.EnableDLegerCommitLog))
        {
            var least = _settings.Get(BrokerConf.MinInSyncReplicas);
            if (least > _settings.Get(BrokerConf.InSyncReplicas))
                yield return Warn(BrokerConf.MinInSyncReplicas, $"only lowers inSyncReplicas; for {least} copies, raise that");
            yield break;
        }

        foreach (var key in SlaveSwitches.Select(BrokerConf.Find).OfType<BrokerConfKey>().Where(key => IsOn(file, key)))
            yield return Warn(key, "is for masters with slaves, and a DLedger group elects its leader; leave the line out");
    }

    public static bool IsOn(PropertiesFile file, BrokerConfKey key) => bool.TryParse(file.Get(key.Name), out var isOn) && isOn;

    private IEnumerable<ConfProblem> Controlled()
    {
        if (_settings.Get(BrokerConf.ControllerAddr).Length == 0)
            yield return Error(BrokerConf.EnableControllerMode, "a node in this mode needs controllerAddr too");
        // Apache's examples write SLAVE, which is what each node is until the controller has chosen.
        if (_settings.IsSet(BrokerConf.BrokerRole) && _settings.Get(BrokerConf.BrokerRole) != BrokerRole.Slave)
            yield return Warn(BrokerConf.BrokerRole, "has no effect: the controller chooses the master; leave the line out");
        // Our own engine waits for a majority whatever is set.
        if (_settings.HasPeers) yield break;
        if (!_settings.Get(BrokerConf.AllAckInSyncStateSet) || _settings.Get(BrokerConf.MinInSyncReplicas) < 2)
        {
            yield return Warn(
                BrokerConf.EnableControllerMode,
                "the next master may lack acknowledged messages unless allAckInSyncStateSet=true and minInSyncReplicas=2 are set too"
            );
        }
        else if (_settings.IsSet(BrokerConf.InSyncReplicas))
        {
            yield return Warn(BrokerConf.InSyncReplicas, "has no effect: allAckInSyncStateSet waits for all copies that are in sync");
        }
    }

    private IEnumerable<ConfProblem> DLedger()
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
            if (_settings.IsSet(key)) yield return Warn(key, "has no effect on a DLedger node; leave the line out");
        }
        foreach (var key in (BrokerConfKey<string>[])[BrokerConf.DLegerGroup, BrokerConf.DLegerPeers, BrokerConf.DLegerSelfId])
        {
            if (_settings.Get(key).Length == 0)
                yield return Error(BrokerConf.EnableDLegerCommitLog, $"a DLedger node needs {key.Name} too");
        }
        if (_settings.Get(BrokerConf.EnableControllerMode))
            yield return Error(BrokerConf.EnableControllerMode, "a broker is either a DLedger node or led by a controller, not both");
        if (
            _settings.IsSet(BrokerConf.BrokerName)
            && _settings.IsSet(BrokerConf.DLegerGroup)
            && _settings.Get(BrokerConf.BrokerName) != _settings.Get(BrokerConf.DLegerGroup)
        )
        {
            yield return Warn(
                BrokerConf.DLegerGroup,
                $"is not the brokerName ({_settings.Get(BrokerConf.BrokerName)}); tools take them for one"
            );
        }
        var text = _settings.Get(BrokerConf.DLegerPeers);
        var peers = PeerList.Read(text).ToList();
        // The rules for addresses report a list that can't be read.
        if (peers.Count == 0 || peers.Count != text.Split(';', StringSplitOptions.RemoveEmptyEntries).Length) yield break;
        if (peers.Count < 3)
        {
            yield return Warn(BrokerConf.DLegerPeers, $"{peers.Count} nodes: a group needs three at least to outlive the loss of one");
        }
        else if (peers.Count % 2 == 0)
        {
            yield return Warn(BrokerConf.DLegerPeers, $"{peers.Count} nodes outlive no more losses than {peers.Count - 1} would");
        }
        foreach (var key in (BrokerConfKey<string>[])[BrokerConf.DLegerSelfId, BrokerConf.PreferredLeaderId])
        {
            if (_settings.Get(key) is not { Length: > 0 } id || AddressRules.IsPlaceholder(id) || peers.Exists(p => p.Id == id)) continue;
            var message = $"{id} is not among dLegerPeers";
            yield return key == BrokerConf.DLegerSelfId ? Error(key, message) : Warn(key, message);
        }
    }

    private IEnumerable<ConfProblem> Sizes()
    {
        if (_settings.IsSet(BrokerConf.MappedFileSizeConsumeQueue))
        {
            var bytes = _settings.Get(BrokerConf.MappedFileSizeConsumeQueue);
            if (bytes == EntriesOfOldGuides)
            {
                yield return Warn(
                    BrokerConf.MappedFileSizeConsumeQueue,
                    $"counts bytes, 20 an entry: these are {bytes / QueueEntryBytes} entries a file; keep the value, because a broker "
                        + "doesn't load a store whose files have another size"
                );
            }
            else if (bytes % QueueEntryBytes != 0)
            {
                yield return Warn(
                    BrokerConf.MappedFileSizeConsumeQueue,
                    $"an entry has 20 bytes: it is rounded up to {((long)bytes + QueueEntryBytes - 1) / QueueEntryBytes * QueueEntryBytes}"
                );
            }
        }
        if (_settings.Get(BrokerConf.MaxMessageSize) >= _settings.Get(BrokerConf.MappedFileSizeCommitLog))
        {
            yield return Error(
                _settings.IsSet(BrokerConf.MaxMessageSize) ? BrokerConf.MaxMessageSize : BrokerConf.MappedFileSizeCommitLog,
                $"a message of {_settings.Get(BrokerConf.MaxMessageSize)} bytes fits in no log file of "
                    + $"{_settings.Get(BrokerConf.MappedFileSizeCommitLog)}; lower maxMessageSize, because a store keeps its file size"
            );
        }
    }

    /// <summary>Many guides raise this ratio against "disk full", but another limit stops the sends.</summary>
    private IEnumerable<ConfProblem> Disk()
    {
        var (ratio, full) = (BrokerConf.DiskMaxUsedSpaceRatio, BrokerConf.DiskSpaceWarningLevelRatio);
        if (!int.TryParse(file.Get(ratio.Name), CultureInfo.InvariantCulture, out var percent)) yield break;
        if (percent <= _settings.Get(ratio) && percent <= _settings.Get(full)) yield break;
        yield return Warn(
            ratio,
            "only says when old files are deleted early, at 95 % at most; Apache's broker still refuses sends with \"disk full\" above "
                + "90 %, so make room on the disk");
    }

    private IEnumerable<ConfProblem> FirstUsers()
    {
        var users = AuthConf.ReadFirstUsers(_settings, out var unreadable);
        if (unreadable is var (key, text)) yield return Error(key, text);
        if (users is not [var first, var inner] || first.AccessKey != inner.AccessKey || first.SecretKey == inner.SecretKey) yield break;
        yield return Error(
            AuthConf.InnerClientAuthenticationCredentials,
            "gives the user of initAuthenticationUser another password, so other nodes refuse this one; write the same password in both");
    }

    private IEnumerable<ConfProblem> Times()
    {
        if (_settings.Get(BrokerConf.RegisterNameServerPeriod) is < 10_000 or > 60_000)
            yield return Warn(BrokerConf.RegisterNameServerPeriod, "is cut to 10000 to 60000 ms");
        foreach (var hour in _settings.Get(BrokerConf.DeleteWhen).Split(';', StringSplitOptions.RemoveEmptyEntries))
        {
            if (hour.Length != 2 || !int.TryParse(hour, NumberStyles.None, CultureInfo.InvariantCulture, out var h) || h > 23)
                yield return Warn(BrokerConf.DeleteWhen, $"'{hour}' is no hour from 00 to 23: nothing is deleted then");
        }
    }

    private ConfProblem Warn(BrokerConfKey key, string message) => new(LineOf(key), ConfSeverity.Warning, key.Name, message);

    private ConfProblem Error(BrokerConfKey key, string message) => new(LineOf(key), ConfSeverity.Error, key.Name, message);

    private int LineOf(BrokerConfKey key) => file.TryGet(key.Name, out var line) ? line.Line : 1;
}
