using System.Collections.Concurrent;
using System.Diagnostics;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Faults.Deliveries;

/// <summary>
/// Makes a pulling consumer read its queue again from a message on, as it does after its progress was lost. The queue keeps its order.
/// </summary>
internal sealed class Rewinds(IDeliveryPlan plan)
{
    // A group without members never pulls again.
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(5);

    // A rewind follows its queue to the next owner. Only in a broadcasting group does it belong to one member.
    private readonly ConcurrentDictionary<(string Broker, string Group, string Topic, int Queue, RemotingConnection? Member), Rewind>
        _open = new();

    /// <summary>How many consumers have yet to pull their messages again.</summary>
    public int Count
    {
        get
        {
            foreach (var pair in _open)
                if (Stopwatch.GetElapsedTime(pair.Value.ChangedAt) > Lifetime) _open.TryRemove(pair);
            return _open.Count;
        }
    }

    /// <param name="member">Null unless the group broadcasts.</param>
    /// <param name="deliveries">Messages of one answer, in the order of their queue.</param>
    public void Add(string brokerName, RemotingConnection? member, List<OutgoingDelivery> deliveries)
    {
        var first = deliveries[0];
        _open.AddOrUpdate(
            (brokerName, first.Group, first.Record.Topic, first.Record.QueueId, member),
            _ => new Rewind(deliveries, Until: 0),
            (_, open) => new Rewind([.. open.Deliveries.Concat(deliveries).OrderBy(static one => one.Record.QueueOffset)], open.Until));
    }

    /// <summary>Moves a member's pull back when a rewind waits for it.</summary>
    public async ValueTask ApplyAsync(RemotingConnection member, string brokerName, RemotingCommand pull, PullMessageRequestHeader header)
    {
        var key = (brokerName, header.ConsumerGroup, header.Topic, header.QueueId, Member: (RemotingConnection?)member);
        if (!_open.TryGetValue(key, out var rewind) && !_open.TryGetValue(key = key with { Member = null }, out rewind)) return;
        if (rewind.Deliveries.Count == 0)
        {
            if (header.QueueOffset >= rewind.Until) _open.TryRemove(new(key, rewind));
            return;
        }

        var (first, last) = (rewind.Deliveries[0], rewind.Deliveries[^1]);
        // Never forward: a consumer that has started its queue anew would lose messages.
        var from = Math.Min(header.QueueOffset, first.Record.QueueOffset);
        if (from < header.QueueOffset)
        {
            await MemberProgress.WaitUntilFinishedAsync(member, brokerName, last, MemberProgress.AnswerTimeout).ConfigureAwait(false);
            pull.ExtFields.Add("queueOffset", from);
            pull.ExtFields.Add("sysFlag", header.SysFlag & ~PullSysFlag.CommitOffset);
        }

        _open[key] = new Rewind([], Math.Max(Math.Max(rewind.Until, header.QueueOffset), last.Record.QueueOffset + 1));
        var effect = $"the progress of group {first.Group} is lost, and it reads queue {header.QueueId} again from offset {from}";
        foreach (var delivery in rewind.Deliveries) plan.Fired(DeliveryFault.Redelivery, delivery, effect);
    }

    /// <param name="Deliveries">Empty after the pull was moved back.</param>
    /// <param name="Until">The offset at which the consumer has caught up.</param>
    private sealed record Rewind(List<OutgoingDelivery> Deliveries, long Until)
    {
        public long ChangedAt { get; } = Stopwatch.GetTimestamp();
    }
}
