using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Operations.Replicas;

namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>
/// Asks until each replica has passed or failed the <see cref="ReplicaCheck"/>. It also checks that each is connected, and that no master
/// has less than its slave.
/// </summary>
internal sealed class LogCheck(RocketMQConnection connection, CancellationToken token)
{
    /// <summary>The used part of a disk above which Apache's brokers copy a leader's log, and take no messages themselves.</summary>
    private const double FullDisk = 0.9;

    private const string MakeRoom = "make room on its disk, or repair the disk";

    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(200);

    private readonly BrokerQueries _queries = new(connection, token);
    private readonly TimeProvider _time = connection.Options.Time;

    public async Task<List<ReplicationFault>> RunAsync(ReplicaGroup group)
    {
        if (group.Copies.Count == 0) return [];
        var faults = await Task.WhenAll(group.Copies.Select(copy => CompareAsync(copy, group.Leader))).ConfigureAwait(false);
        var keepingUp = group.Copies.Where((_, index) => faults[index] is null).ToList();
        var connections = await CheckConnectionsAsync(group.Leader, keepingUp).ConfigureAwait(false);
        return [.. faults.Append(connections).OfType<ReplicationFault>()];
    }

    /// <summary>A silent leader is no suspect, because it must not stop while its replicas may lack its log.</summary>
    private static ReplicationFault Unknown(ReplicaNode copy, ReplicaNode leader, ReplicaNode silent) =>
        ReplicationFault.Unknown($"whether {copy.Name} has the log of {leader.Name}", $"{silent.Name} didn't tell where its log ends",
            silent == leader ? [] : [silent.Name]);

    private static bool IsFull(ReplicaNode node) => node.Runtime is { DeclaresCapabilities: false, DiskUsed: > FullDisk };

    /// <param name="latest">The replica's last answer; <paramref name="copy"/> has its first.</param>
    private static ReplicationFault Behind(ReplicaNode copy, IReadOnlyDictionary<string, string> latest, string message)
    {
        if (latest.StoreProblem is not null) return ReplicationFault.Broken(message, MakeRoom, copy.Name);
        return latest.LogEnd > copy.LogEnd
            ? new(DoctorFinding.Warn(ReplicationFault.Check, message + " and follows", "wait until it has caught up"), copy.Name)
            : ReplicationFault.Broken(message + " and doesn't follow", "look at what both nodes log of their connection", copy.Name);
    }

    private static string HostOf(string address) => address.Split(':')[0];

    /// <param name="inSync">The host of each connection. It names a replica unless replicas share a host or use another address.</param>
    private static ReplicationFault Unconnected(ReplicaNode leader, List<ReplicaNode> copies, List<string> inSync)
    {
        var message = $"{inSync.Count} of {copies.Count} copies are in sync with {leader.Name}";
        var missing = copies.FindAll(copy => !inSync.Contains(HostOf(copy.Registered))).ConvertAll(static copy => copy.Name);
        var areKnown = missing.Count == copies.Count - inSync.Count;
        if (areKnown && leader.Node.IsControlled)
        {
            var advice = $"restart {string.Join(" and ", missing)}, which may still copy from the former master; "
                + "if that doesn't help, check the master's replication port";
            return ReplicationFault.Broken(message, advice, missing);
        }

        var all = copies.ConvertAll(static copy => copy.Name);
        return ReplicationFault.Broken(message, "check that they reach its replication port", all) with { Sound = inSync.Count };
    }

    private async Task<ReplicationFault?> CompareAsync(ReplicaNode copy, ReplicaNode leader)
    {
        if (leader.LogEnd is not { } wanted) return Unknown(copy, leader, leader);
        var check = new ReplicaCheck(_time);
        check.Follow(leader.Name);
        check.NoteLeader(leader.Runtime);
        var runtime = copy.Runtime;
        var why = check.WhyBehind(runtime, _time.GetTimestamp());
        while (why is null && runtime.LogEnd < wanted)
        {
            await Task.Delay(BetweenLooks, _time, token).ConfigureAwait(false);
            var askedAt = _time.GetTimestamp();
            runtime = await RuntimeAsync(copy).ConfigureAwait(false);
            why = check.WhyBehind(runtime, askedAt);
        }

        if (why is not null) return Behind(copy, runtime, $"{copy.Name} {why}");
        if (runtime.LogEnd is not { } end) return Unknown(copy, leader, copy);
        if (leader.Node.HasElectedMaster && IsFull(copy) && !IsFull(leader))
            return ReplicationFault.Broken($"{copy.Name} would take no messages as the leader: its disk is full", MakeRoom, copy.Name);

        // A follower may hold entries that its group never committed.
        if (end == wanted || leader.Node.HasElectedMaster) return null;
        // Under traffic, the slave may only have answered later than its master.
        if ((await RuntimeAsync(leader).ConfigureAwait(false)).LogEnd is not { } latest) return Unknown(copy, leader, leader);
        // A restart of either node would not help, so neither is a suspect.
        return end <= latest ? null : ReplicationFault.Broken(
            $"{leader.Name} has lost messages: the log of its slave {copy.Name} is {end - latest} bytes longer",
            "stop the master at once, and " + leader.Advice.Rebuild);
    }

    /// <returns>Empty when the node doesn't tell.</returns>
    private async Task<IReadOnlyDictionary<string, string>> RuntimeAsync(ReplicaNode node) =>
        (await NodeAnswer.OfAsync(_queries.RuntimeAsync(node.Address)).ConfigureAwait(false)).Value ?? new Dictionary<string, string>();

    /// <summary>Equal logs don't prove a connection while no producer sends. RocketMQ 4 and DLedger don't tell their connections.</summary>
    private async Task<ReplicationFault?> CheckConnectionsAsync(ReplicaNode leader, List<ReplicaNode> copies)
    {
        // The engine replicates a group with controllers as it does a DLedger group.
        var usesRaft = leader.Node.IsDLedger || (leader.Node.IsControlled && leader.Runtime.DeclaresCapabilities);
        if (usesRaft || leader.Runtime is not ({ DeclaresCapabilities: true } or { Release.HasPop: true })) return null;
        try
        {
            var status = await new RocketMQAdmin(connection).Brokers.GetHaStatusAsync(leader.Address, token).ConfigureAwait(false);
            var inSync = status?.Connections.Where(static one => one.InSync).Select(static one => HostOf(one.Address)).ToList();
            return inSync?.Count < copies.Count ? Unconnected(leader, copies, inSync) : null;
        }
        catch (Exception e) when (NodeAnswer.IsMissing(e))
        {
            return ReplicationFault.Unknown($"whether the copies of {leader.Name} are connected", e.Message);
        }
    }
}
