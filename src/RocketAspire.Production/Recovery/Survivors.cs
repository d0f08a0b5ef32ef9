using RocketAspire.Operations;
using RocketAspire.Operations.Replicas;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Restarting;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Recovery;

/// <summary>Makes the running brokers ready for a rebuilt node. It restarts only those that could otherwise never work with it.</summary>
/// <remarks>
/// Apache's empty nodes vote, so two of them could elect each other and truncate the survivor. They therefore start one at a time.
/// </remarks>
internal sealed class Survivors(ClusterWatch watch, BrokerStop stop)
{
    /// <summary>A slave that still builds its queues makes progress within this time.</summary>
    private static readonly TimeSpan ForDispatch = TimeSpan.FromSeconds(3);

    /// <summary>Restarts the brokers whose only way to their peers is a former address.</summary>
    /// <param name="except">The nodes that will be rebuilt.</param>
    public async Task ReconnectAsync(IEnumerable<RecordedNode> except)
    {
        await using var cluster = await watch.LookAsync();
        var outdated = cluster.Nodes.Where(static one => one is { Failure: null, IsOutdated: true, Node.IsNameServer: false });
        foreach (var broker in outdated.ExceptBy(except, static one => one.Node))
        {
            var knowsNameServer = cluster.NameServers.Any(server => broker.Knows(server.Node));
            if (knowsNameServer && !broker.RunsWithOther("haMasterAddress")) continue;
            await watch.RestartAsync(broker.Node, "which knows only a former address");
        }
    }

    /// <summary>
    /// Waits until the other running nodes of an elected group have a leader and its log, because an empty node would vote for any of
    /// them. With DLedger, the leader must also know the node's address.
    /// </summary>
    public async Task PrepareElectedAsync(RecordedNode node)
    {
        await using var cluster = await watch.LookAsync();
        var group = cluster.Groups.First(one => one.Key == node.Group);
        var others = group.Where(one => one.Failure is null && one.Name != node.Name).ToList();
        var canElect = node.Broker!.IsControlled || 2 * others.Count > group.Count();
        foreach (var other in canElect ? others : []) await watch.AwaitSyncAsync(other.Node);

        var leader = cluster.LeaderOf(group.Key);
        var unaware = others.Where(static one => one.RunsWithOther(BrokerConf.DLegerPeers.Name)).OrderBy(one => one == leader).ToList();
        foreach (var other in unaware.Select(static one => one.Node))
        {
            if (await HasAwareLeaderAsync(node.Group!)) return;
            if (canElect) await watch.UntilAsync(other.Name, now => stop.PrepareAsync(now, now[other], watch.Token));
            // The preparation of a leader hands its role over.
            if (await HasAwareLeaderAsync(node.Group!)) return;
            var withoutMajority = others.Where(one => one.Node != other).Select(static one => one.Address);
            await new RetryPauses(cluster.Context(watch.Token) with { Note = watch.Say }).DuringAsync(withoutMajority, async () =>
            {
                await watch.RestartAsync(other, $"which doesn't know the new address; {node.Group} may take no messages meanwhile");
                foreach (var one in canElect ? others : []) await watch.AwaitSyncAsync(one.Node);
            });
        }
    }

    /// <summary>
    /// A master can die in the middle of a record. The new one drops that part at its start, so a slave of Apache must drop it too, or it
    /// would append the following bytes at a wrong place.
    /// </summary>
    public async Task SettleSlavesAsync(string group)
    {
        Dictionary<RecordedNode, long?> before = [];
        while (true)
        {
            var behind = await UndispatchedAsync(group);
            var isStill = behind.All(one => before.GetValueOrDefault(one.Key) == one.Value);
            before = behind;
            if (isStill) break;
            watch.Say($"waiting for the queues of {RecordedNode.Names(behind.Keys)}");
            await Task.Delay(ForDispatch, watch.Options.Time, watch.Token);
        }

        foreach (var slave in before.Keys) await watch.RestartAsync(slave, "whose log ends with half a record");
    }

    private async Task<bool> HasAwareLeaderAsync(string group)
    {
        await using var cluster = await watch.LookAsync();
        return cluster.LeaderOf(group)?.RunsWithOther(BrokerConf.DLegerPeers.Name) == false;
    }

    /// <returns>How far each slave has come whose queues lack the end of its log.</returns>
    private async Task<Dictionary<RecordedNode, long?>> UndispatchedAsync(string group)
    {
        await using var cluster = await watch.LookAsync();
        return cluster.Nodes.Where(one => one.Node.Group == group && !one.Runtime.DeclaresCapabilities)
            .Where(static one => one.Runtime.DispatchedEnd < one.Runtime.LogEnd)
            .ToDictionary(static one => one.Node, static one => one.Runtime.DispatchedEnd);
    }
}
