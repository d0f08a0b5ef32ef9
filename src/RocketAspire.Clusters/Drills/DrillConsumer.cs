using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Operations;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Drills;

/// <summary>A consumer group that reads the first messages and stops, and later looks at what the nodes deliver.</summary>
internal sealed class DrillConsumer(DrillQueue queue, IDrillNodes nodes, TimeProvider time, Action<string> say)
{
    /// <summary>A node that has just got its role needs a moment to index its log.</summary>
    private static readonly TimeSpan ForIndex = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan ForRequests = TimeSpan.FromSeconds(5);

    private long _offset;

    public string? LostOffset { get; private set; }

    public bool HasAskedReplica { get; private set; }

    /// <summary>Consumes what the queue has, stores the offset, and gives the replicas one copying interval to get it.</summary>
    public async Task ConsumeAndStopAsync(GroupLook look, CancellationToken token)
    {
        var (leader, replicas) = (look.Leader, look.Replicas.Copies);
        var master = await queue.MasterAsync(token).ConfigureAwait(false);
        var notConsumed = await queue.WaitAsync(WhyNotConsumedAsync, ForRequests, token).ConfigureAwait(false);
        if (notConsumed is not null) throw new DrillException($"{leader.Name} delivers no messages: {notConsumed}");
        await queue.CommitAsync(master, _offset, token).ConfigureAwait(false);

        // A master that is killed keeps only the offsets that it has saved. The engine sends each offset to its replicas at once.
        var saving = Task.Delay(look.Promise.Elects ? TimeSpan.Zero : SavingInterval(leader), time, token);
        var interval = leader.Runtime.DeclaresCapabilities || replicas.Count == 0
            ? ForRequests
            : replicas.Max(copy => CopyInterval.Of(copy, leader));
        if (replicas.Count > 0) say($"waiting up to {interval.TotalSeconds:0} s, one copying interval, for the replicas to get its offset");
        var waits = replicas.Select(copy => queue.WaitAsync(() => WhyNoOffsetAsync(copy.Address, token), interval, token));
        var gaps = await Task.WhenAll(waits).ConfigureAwait(false);
        foreach (var (node, why) in replicas.Zip(gaps).Where(static pair => pair.Second is not null))
            say($"{node.Name} hasn't got the offset {_offset}: {why}");
        await saving.ConfigureAwait(false);

        async Task<string?> WhyNotConsumedAsync()
        {
            (_, _offset) = await queue.ReadAsync(master, token, group: queue.Name).ConfigureAwait(false);
            return _offset > 0 ? null : "the queue is empty";
        }
    }

    /// <summary>Reads from the nodes that serve consumers while a node is stopped, and checks their offsets.</summary>
    /// <returns>How many of the expected messages none of them delivers.</returns>
    public async Task<int> CountUnreadableAsync(
        IReadOnlyList<string> servers, IReadOnlyList<int> expected, GroupPromise promise, CancellationToken token)
    {
        var readings = await Task.WhenAll(servers.Select(ReadPromisedAsync)).ConfigureAwait(false);
        HasAskedReplica = readings.Any(static reading => reading.Offset is not null);
        if (servers.Count == 0) say($"the name servers list no other node of {nodes.Group} for consumers");
        foreach (var (node, reading) in servers.Zip(readings).Where(static pair => pair.Second.WhyNot is not null))
            say($"{node} doesn't deliver all messages: {reading.WhyNot}");
        return expected.Except(readings.SelectMany(static reading => reading.Numbers ?? [])).Count();

        // A busy machine must not look like a broken promise.
        async Task<(List<int>? Numbers, long? Offset, string? WhyNot)> ReadPromisedAsync(string node)
        {
            var first = await ReadAsync(node, expected, ForIndex, token).ConfigureAwait(false);
            var isEnough = promise.IsComplete ? first.WhyNot is null : !promise.Delivers || first.Numbers is [_, ..];
            return isEnough ? first : await ReadAsync(node, expected, 2 * ForRequests, token).ConfigureAwait(false);
        }
    }

    /// <summary>Reads from the node that leads after the outage, and checks its offset.</summary>
    public async Task<IReadOnlyList<int>> ReadAllAsync(string leader, IReadOnlyList<int> expected, CancellationToken token)
    {
        var (numbers, _, why) = await ReadAsync(leader, expected, 2 * ForRequests, token).ConfigureAwait(false);
        return numbers ?? throw new DrillException($"{leader} doesn't deliver the messages after the outage: {why}");
    }

    private static TimeSpan SavingInterval(ReplicaNode master)
    {
        var ms = master.Node.Settings.Get(BrokerConf.FlushConsumerOffsetInterval);
        return TimeSpan.FromMilliseconds(Math.Min(ms, ReplicaCopies.SlowestInterval.TotalMilliseconds)) + TimeSpan.FromSeconds(1);
    }

    /// <returns>No numbers unless the node has answered the last attempt completely.</returns>
    private async Task<(List<int>? Numbers, long? Offset, string? WhyNot)> ReadAsync(
        string node, IReadOnlyList<int> expected, TimeSpan limit, CancellationToken token)
    {
        List<int>? numbers = null;
        long? offset = null;
        var why = await queue.WaitAsync(WhyNotCompleteAsync, limit, token).ConfigureAwait(false);
        if (offset is not null && offset != _offset) LostOffset ??= $"{node} had {offset} instead of {_offset}";
        return (numbers, offset, why);

        async Task<string?> WhyNotCompleteAsync()
        {
            numbers = null;
            offset = await queue.OffsetAsync(nodes.Addresses[node], token).ConfigureAwait(false) ?? 0;
            (numbers, _) = await queue.ReadAsync(nodes.Addresses[node], token).ConfigureAwait(false);
            return expected.Except(numbers).Any() ? "it lacks some" : null;
        }
    }

    private async Task<string?> WhyNoOffsetAsync(string address, CancellationToken token)
    {
        var offset = await queue.OffsetAsync(address, token).ConfigureAwait(false);
        return offset == _offset ? null : $"it has {offset ?? 0}";
    }
}
