using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Operations.Health;

namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>
/// Compares where two logs begin, and the first message that both must have. An empty slave of Apache copies only its master's last file,
/// and a slave appends the log of a master that has started empty to its old one.
/// </summary>
/// <remarks>
/// A later start is a fault while the first common message is younger than the node's fileReservedTime. That message has closed the file
/// before it, so its time tells when the missing file would expire.
/// </remarks>
internal sealed class LogStartCheck(RocketMQConnection connection, CancellationToken token)
{
    /// <summary>A node that deletes files to make room stays just below its limit.</summary>
    private const int DiskMarginPercent = 5;

    private readonly RocketMQAdmin _admin = new(connection);

    /// <returns>Null when the logs begin alike, apart from expired files.</returns>
    public async Task<ReplicationFault?> RunAsync(ReplicaNode copy, ReplicaNode leader)
    {
        var question = $"whether {copy.Name} has the start of the log of {leader.Name}";
        if (copy.LogStart is not { } ofCopy || leader.LogStart is not { } ofLeader)
            return ReplicationFault.Unknown(question, "a node didn't tell where its log begins");
        try
        {
            var common = Math.Max(ofCopy, ofLeader);
            var copied = await FirstOfFileAsync(copy, common).ConfigureAwait(false);
            var original = await FirstOfFileAsync(leader, common).ConfigureAwait(false);
            if (copied is not null && original is not null && IdentityOf(copied) != IdentityOf(original))
                return ReplicationFault.DifferentLogs(copy, leader, $"they have different messages at byte {common}");

            // A slave may keep more than its master, but each node of an elected group is a replica of the others.
            var leaderLacksStart = ofLeader > ofCopy && leader.Node.HasElectedMaster;
            if (ofCopy <= ofLeader && !leaderLacksStart) return null;
            if ((copied ?? original) is not { } first)
                return ReplicationFault.Remark($"it is unknown {question}: neither shows a message at byte {common}", "ask again later");
            return leaderLacksStart ? JudgeGap(leader, copy, first) : JudgeGap(copy, leader, first);
        }
        catch (Exception e) when (NodeAnswer.IsMissing(e))
        {
            return ReplicationFault.Unknown(question, e.Message);
        }
    }

    private static (string, int, long, long) IdentityOf(MessageRecord message) =>
        (message.Topic, message.QueueId, message.QueueOffset, message.StoreTimestamp);

    private static bool DeletesForRoom(ReplicaNode node) =>
        node.Runtime.DiskUsed * 100 > DiskRule.DeletesFrom(node.Runtime, node.Node.Conf.Get) - DiskMarginPercent;

    /// <param name="first">The oldest message of the shorter log. It has closed the file before it, whose retention began then.</param>
    private ReplicationFault? JudgeGap(ReplicaNode shorter, ReplicaNode longer, MessageRecord first)
    {
        if (shorter.MayHaveDeleted(first.StoreTimestamp, connection.Options.Time)) return null;
        var storedAt = DateTimeOffset.FromUnixTimeMilliseconds(first.StoreTimestamp);
        var message = $"{shorter.Name} lacks the start of the log: {longer.Name} has {shorter.LogStart - longer.LogStart} bytes of "
            + $"messages from before {storedAt:u}";
        var before = DeletesForRoom(shorter) ? "make room on its disk, or it deletes files early; then " : "";
        return ReplicationFault.Broken(message, before + shorter.Advice.Rebuild, shorter.Name);
    }

    /// <returns>Null when the node has no message there.</returns>
    private async Task<MessageRecord?> FirstOfFileAsync(ReplicaNode node, long start)
    {
        var offset = node.FirstRecordOfFile(start);
        return offset < node.LogEnd ? await _admin.Messages.GetAtAsync(node.Address, offset, token).ConfigureAwait(false) : null;
    }
}
