using RocketAspire.Operations.Replicas;

namespace RocketAspire.Console.Cluster;

internal sealed class ReplicaMarks(TimeProvider time)
{
    private readonly Dictionary<(string Cluster, string Group), ReplicaCheck> _checks = [];

    /// <summary>Marks the replicas that don't keep up. One whose answer is late keeps the mark of the last poll.</summary>
    /// <param name="askedAt">The timestamp at which this poll began to ask the brokers.</param>
    public BrokerGroupState AddTo(BrokerGroupState group, ClusterSnapshot last, long askedAt)
    {
        var key = (group.Cluster, group.Name);
        if (!_checks.TryGetValue(key, out var check)) _checks[key] = check = new(time);
        check.Follow(group.Master?.Name);
        if (group.Master is { } master) check.NoteLeader(master.Runtime);
        return group with { Nodes = [.. group.Nodes.Select(node => node with { WhyBehind = WhyBehind(node) })] };

        string? WhyBehind(BrokerState node) => node switch
        {
            { IsMaster: true } or { Health: not BrokerHealth.Up } => null,
            { IsRuntimeLate: true } => last.Nodes.FirstOrDefault(former => former.Address == node.Address)?.WhyBehind,
            _ => check.WhyBehind(node.Runtime, askedAt),
        };
    }
}
