using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Recovery.Masters;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Recovery;

/// <summary>What the user must know after a recovery, also after one that has failed half way.</summary>
internal sealed class RecoveryOutcome(ClusterRecord record)
{
    private readonly List<string> _notes = [];

    public IEnumerable<string> Notes => _notes.Concat(Unmoved.Values.SelectMany(static ahead => ahead.Commands()));

    /// <summary>For each rebuilt master, the running consumers that have yet to be moved back.</summary>
    public Dictionary<RecordedNode, ConsumersAhead> Unmoved { get; } = [];

    /// <summary>What the recovery couldn't do, and has gone on without.</summary>
    public List<string> Failures { get; } = [];

    public void Note(string line) => _notes.Add(line);

    public void NoteSetAside(Rebuild rebuild, IEnumerable<string> folders)
    {
        var advice = rebuild.MayDiffer
            ? "it may have messages that the cluster lacks, and docs/recovery.md shows how to save them"
            : "delete it when you no longer need it";
        Note($"the former store of {rebuild.Target.Name} is in {string.Join(" and ", folders)} on {rebuild.Target.Host}; {advice}");
    }

    public void NoteQueues(RecordedNode node, string folder)
    {
        Note($"the former queues and timers of {node.Name} are in {folder} on {node.Host}; delete it when you no longer need it");
        if (!node.Broker!.IsMaster) return;
        Note($"groups may have passed messages that {node.Name} has hidden; to get them, stop each group and run rocketmq offset reset, "
            + "as \"Repair queues that hide messages\" in docs/recovery.md shows");
    }

    /// <param name="lastStoredAt">The time of the slave's last message; null when it has none.</param>
    public void NoteMaster(RecordedNode master, string slave, DateTimeOffset? lastStoredAt, ConsumersAhead ahead)
    {
        if (ahead.Clients.Count > 0) Unmoved[master] = ahead;
        Note($"may repeat on {master.Group}: what groups have consumed in the last minute before the loss or from {slave} since the "
            + "copy, and the delayed messages, retries and transactions of the last two minutes");
        var since = lastStoredAt is { } time ? $"after {time:u}, the time of the last message of {slave}" : $"at all, as {slave} has none";
        var waited = WaitsForSlave(master) ? "; it waited for its slave, so that concerns only retries and sends that didn't wait" : "";
        Note($"may be missing: messages that the lost {master.Name} has acknowledged alone {since}{waited}");
        if (ahead.Ends.Count == 0) return;
        Note($"lowered {OffsetKey.Describe([.. ahead.Ends.Keys])} to the ends of their queues on {master.Group}: these groups had read "
            + $"messages that {slave} lacks, and retries that they asked for after its last message are lost");
        foreach (var group in ahead.Clients)
            Note($"restart these consumers of {group.Key}, which were beyond the end of {master.Group}: {string.Join(", ", group)}");
    }

    public void NoteNewAddresses(IEnumerable<RecordedNode> started)
    {
        foreach (var (former, host) in record.ReplacedHosts.Where(pair => started.Any(node => node.Host == pair.Value)))
            _notes.AddRange(HostReplacement.Advice(record, former, host));
    }

    /// <summary>A synchronous master of RocketMQ 4 always waits, and one of RocketMQ 5 only with these settings.</summary>
    private bool WaitsForSlave(RecordedNode master)
    {
        var settings = master.Broker!.Settings;
        var needsTwo = master.Settings.Get(BrokerConf.InSyncReplicas.Name) is not null && settings.Get(BrokerConf.InSyncReplicas) > 1;
        var alwaysWaits = record.Release?.Major == 4 || (needsTwo && !settings.Get(BrokerConf.EnableAutoInSyncReplicas));
        return master.Broker.IsSynchronousMaster && alwaysWaits;
    }
}
