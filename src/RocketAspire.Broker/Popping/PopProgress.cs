using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Broker.Popping;

/// <summary>How far a group that pops is in one queue.</summary>
/// <param name="Done">Everything before it is acknowledged.</param>
/// <param name="Next">The next message that the group will get.</param>
/// <param name="InFlight">Messages that consumers have and did not acknowledge.</param>
internal readonly record struct PopPlace(long Done, long Next, long InFlight);

/// <summary>Check points whose time is over and whose messages the reviver did not give back yet.</summary>
/// <param name="BehindMs">For how long the oldest has been due.</param>
internal readonly record struct OverdueCheckPoints(int ReviveQueue, long Count, long BehindMs);

/// <summary>Popped messages that are neither acknowledged nor visible again.</summary>
/// <param name="Topic">The topic that they were sent to.</param>
/// <param name="VisibleAtMs">Unix milliseconds.</param>
/// <param name="IsChanged">A consumer has changed their invisible time, as it does when its handler fails.</param>
/// <param name="IsOrdered">They hold back the later messages of their queue or lite topic.</param>
internal sealed record InvisibleMessages(string Topic, string Group, long Count, long VisibleAtMs, bool IsChanged, bool IsOrdered = false);

internal sealed class PopProgress(PopLedger ledger, OrderInfoTable orders, LiveOptions liveOptions, TimeProvider time)
{
    private long Now => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Null when the group doesn't pop that queue, or its offset was reset since.</summary>
    public PopPlace? Find(string topic, string group, int queueId, long committed) =>
        orders.InHand(topic, group, queueId, Now) is var (next, inFlight)
            ? new(committed, next, inFlight)
            : ledger.Find(topic, group, queueId, committed);

    public IEnumerable<InvisibleMessages> Invisible()
    {
        var graceMs = (long)liveOptions.Current.Pop.ReviveGrace.TotalMilliseconds;
        return ledger.Invisible().Select(popped => popped with { VisibleAtMs = popped.VisibleAtMs + graceMs })
            .Concat(orders.Invisible(Now))
            .Select(static popped => popped with { Topic = PopTopics.Normal(popped.Topic, popped.Group) });
    }

    /// <summary>One entry for each queue of the revive log.</summary>
    public IEnumerable<OverdueCheckPoints> Overdue()
    {
        var options = liveOptions.Current.Pop;
        var until = Now - (long)options.ReviveGrace.TotalMilliseconds;
        var overdue = ledger.Overdue(until);
        for (var queueId = 0; queueId < options.ReviveQueueNum; queueId++)
        {
            var (count, oldest) = overdue.GetValueOrDefault(queueId, (0, until));
            yield return new(queueId, count, until - oldest);
        }
    }
}
