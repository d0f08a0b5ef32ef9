using RocketAspire.Client;

namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>
/// Checks that each replica has the same messages as its leader, which equal ends of their logs don't prove. The suspects of a fault are
/// the nodes that need a rebuild.
/// </summary>
internal sealed class FullCopyCheck(RocketMQConnection connection, CancellationToken token)
{
    public async Task<List<ReplicationFault>> RunAsync(ReplicaGroup group)
    {
        var faults = await Task.WhenAll(group.Copies.Select(copy => CompareAsync(copy, group.Leader))).ConfigureAwait(false);
        return [.. faults.OfType<ReplicationFault>()];
    }

    private async Task<ReplicationFault?> CompareAsync(ReplicaNode copy, ReplicaNode leader)
    {
        // A replica that was empty at the caller's look may have got its first file since.
        if (copy.LogEnd <= 0 && leader.LogEnd > 0)
        {
            var latest = await NodeAnswer.OfAsync(new BrokerQueries(connection, token).RuntimeAsync(copy.Address)).ConfigureAwait(false);
            copy = copy with { Runtime = latest.Value ?? new Dictionary<string, string>() };
        }

        var ofStart = await new LogStartCheck(connection, token).RunAsync(copy, leader).ConfigureAwait(false);
        return ofStart ?? await new QueueCheck(copy, leader, connection, token).RunAsync().ConfigureAwait(false);
    }
}
