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
    // A consumer that has given up the queue never pulls again.
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<(RemotingConnection Member, string Group, string Topic, int QueueId), Rewind> _open = new();

    // Pulls that wait for a handler before they move back.
    private int _held;

    /// <summary>How many consumers have yet to pull their messages again.</summary>
    public int Count
    {
        get
        {
            if (_open.IsEmpty) return Volatile.Read(ref _held);
            foreach (var pair in _open)
                if (!pair.Key.Member.IsOpen || Stopwatch.GetElapsedTime(pair.Value.ChangedAt) > Lifetime) _open.TryRemove(pair);
            return _open.Count + Volatile.Read(ref _held);
        }
    }

    /// <param name="deliveries">Messages of one answer, in the order of their queue.</param>
    public void Add(RemotingConnection member, List<OutgoingDelivery> deliveries)
    {
        var first = deliveries[0];
        _open.AddOrUpdate(
            (member, first.Group, first.Record.Topic, first.Record.QueueId),
            _ => new Rewind(deliveries, Until: 0),
            (_, open) => new Rewind(deliveries, open.Until));
    }

    /// <summary>Moves a pull back when a rewind waits for it.</summary>
    public async ValueTask ApplyAsync(RemotingConnection member, string brokerName, RemotingCommand pull, PullMessageRequestHeader header)
    {
        var key = (member, header.ConsumerGroup, header.Topic, header.QueueId);
        if (!_open.TryGetValue(key, out var rewind)) return;
        // Never forward: a consumer that has started its queue anew would lose messages.
        if (rewind.Deliveries is not [var first, ..] || header.QueueOffset <= first.Record.QueueOffset)
        {
            if (header.QueueOffset >= rewind.Until) _open.TryRemove(new(key, rewind));
            else _open[key] = new Rewind([], rewind.Until);
            return;
        }

        Interlocked.Increment(ref _held);
        await MemberProgress.WaitUntilFinishedAsync(member, brokerName, rewind.Deliveries[^1], MemberProgress.AnswerTimeout)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _open[key] = new Rewind([], Math.Max(rewind.Until, header.QueueOffset));
        Interlocked.Decrement(ref _held);
        pull.ExtFields.Add("queueOffset", first.Record.QueueOffset);
        pull.ExtFields.Add("sysFlag", header.SysFlag & ~PullSysFlag.CommitOffset);
        var effect = $"the progress of group {first.Group} is lost, and it reads queue {header.QueueId} again from offset "
            + $"{first.Record.QueueOffset}";
        foreach (var delivery in rewind.Deliveries) plan.Fired(DeliveryFault.Redelivery, delivery, effect);
    }

    /// <param name="Deliveries">Empty after the pull was moved back.</param>
    /// <param name="Until">The offset at which the consumer has caught up.</param>
    private sealed record Rewind(List<OutgoingDelivery> Deliveries, long Until)
    {
        public long ChangedAt { get; } = Stopwatch.GetTimestamp();
    }
}
