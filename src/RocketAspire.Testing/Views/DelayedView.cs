using System.Collections.Concurrent;
using System.Diagnostics;
using RocketAspire.Broker;
using RocketAspire.Client;
using RocketAspire.Client.Popping;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Testing.Views;

/// <summary>Messages that wait at a broker for their time.</summary>
/// <param name="Topic">The topic that they were sent to.</param>
/// <param name="Group">The group that gets them again; null for delayed and timed messages.</param>
/// <param name="DueMs">Unix milliseconds by the brokers' clock.</param>
/// <param name="IsInHand">A consumer has popped them, and may still acknowledge them.</param>
/// <param name="HoldsBack">The later messages of their queue wait for them.</param>
internal sealed record PendingMessages(string Topic, string? Group, long Count, long DueMs, bool IsInHand = false, bool HoldsBack = false)
{
    /// <summary>The retry topic of a group with handlers has the messages of all its topics.</summary>
    public bool MayBeOf(string topic) => Topic == topic || (Group is not null && Topic == TopicNames.Retry(Group));
}

/// <summary>Finds the messages that wait at the brokers for their time.</summary>
/// <param name="handlerTime">
/// A popped message without an acknowledgement counts as failed after this time, unless a consumer of this process still has it.
/// </param>
internal sealed class DelayedView(TopicView topics, ServerClock clock, TimeSpan handlerTime)
{
    private readonly ConcurrentDictionary<(string Topic, string Group, long DueMs), long> _poppedAt = new();

    public List<PendingMessages> All() => [.. topics.Serving().SelectMany(serving => At(serving.Node))];

    public List<PendingMessages> At(EmbeddedBroker node)
    {
        // A handler's failed message becomes a delayed one before it is acknowledged, so this order sees it at least once.
        var popped = Popped(node);
        node.Store.CatchUp();
        return [.. ByLevel(node), .. Timed(node).Select(static one => Describe(one.Record, one.Due)), .. popped];
    }

    /// <summary>Each delay level has a queue, and the broker notes how far it has delivered it.</summary>
    private static IEnumerable<PendingMessages> ByLevel(EmbeddedBroker node) =>
        from queue in TopicView.Queues(node, TopicNames.Schedule)
        let delivered = node.Tables.DelayOffsets.Get(queue.Id + 1) ?? 0
        where delivered < queue.Max
        from record in TopicView.Records(node.Store, TopicNames.Schedule, queue.Id, delivered)
        select Describe(record, record.StoreTimestamp + node.Pending.DelayMs(queue.Id + 1));

    /// <summary>
    /// Brokers deliver a timed message at the next full second. Returns the last such second of the messages that are meant for this time.
    /// </summary>
    public long RoundUp(long timeMs) => topics.Serving().SelectMany(serving => Timed(serving.Node))
        .Where(one => TimerProperties.DeliverAt(one.Record.Properties.Span, one.Record.StoreTimestamp) <= timeMs)
        .Select(static one => one.Due).Append(timeMs).Max();

    private IEnumerable<(MessageRecord Record, long Due)> Timed(EmbeddedBroker node)
    {
        node.Store.CatchUp();
        var timed = (
            from queue in TopicView.Queues(node, TopicNames.Timer)
            from record in TopicView.Records(node.Store, TopicNames.Timer, queue.Id)
            let due = TimerProperties.DueCode(record.Properties.Span) & ~1L
            where due > clock.DeliveredUntilMs
            select (Record: record, Due: due, Recalls: Property(record, MessageProperties.TimerDeleteUniqKey))).ToList();
        // A recall names its message by the id, which may follow the topic.
        var recalled = timed.Select(static one => one.Recalls?.Split('+')[^1]).OfType<string>().ToHashSet(StringComparer.Ordinal);
        return timed
            .Where(one => one.Recalls is null && !recalled.Contains(Property(one.Record, MessageProperties.UniqKey) ?? ""))
            .Select(static one => (one.Record, one.Due));
    }

    private List<PendingMessages> Popped(EmbeddedBroker node)
    {
        // Before and after, because a consumer may finish or renew a message meanwhile.
        var held = Held(node).ToHashSet();
        var invisible = node.Pending.Invisible.ToList();
        held.UnionWith(Held(node));
        return
        [
            .. from popped in invisible
               let since = _poppedAt.GetOrAdd((popped.Topic, popped.Group, popped.VisibleAtMs), Stopwatch.GetTimestamp())
               let isNew = !popped.IsChanged && Stopwatch.GetElapsedTime(since) < handlerTime
               let isInHand = isNew || held.Contains((popped.Topic, popped.Group))
               select new PendingMessages(popped.Topic, popped.Group, popped.Count, popped.VisibleAtMs, isInHand, popped.IsOrdered),
        ];
    }

    /// <summary>Where the broker's consumers in this process work on popped messages. An instance that has crashed is no member.</summary>
    private IEnumerable<(string Topic, string Group)> Held(EmbeddedBroker node) =>
        from session in ClientTelemetry.Sessions.OfType<PopSession>()
        where node.Consumers.Clients(session.Settings.Group).Any(member => member.ClientId == session.Client.ClientId)
        from topic in session.TopicsInHand.Concat(session.Renewals.TopicsWithin(handlerTime))
        select (topic, session.Settings.Group);

    private static PendingMessages Describe(MessageRecord record, long dueMs)
    {
        var target = Property(record, MessageProperties.RealTopic) ?? "";
        return PopTopics.IsRetry(target)
            ? new(Property(record, MessageProperties.RetryTopic) ?? target, target[TopicNames.RetryPrefix.Length..], 1, dueMs)
            : new(target, null, 1, dueMs);
    }

    private static string? Property(MessageRecord record, string name) => MessageProperties.Get(record.Properties.Span, name);
}
