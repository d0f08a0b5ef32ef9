using System.Collections.Immutable;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// What the application has paused: the whole consumer, topics and queues, also those that are assigned later. Each pause ends separately,
/// so that the end of an outage doesn't resume a topic that an operator has paused. All names include the namespace.
/// </summary>
internal sealed class Pauses
{
    private ImmutableHashSet<string> _topics = [];
    private ImmutableHashSet<MessageQueue> _queues = [];

    public volatile bool All;

    public bool HasTopics => !Volatile.Read(ref _topics).IsEmpty;

    public bool Covers(MessageQueue queue) =>
        All
        || (Volatile.Read(ref _topics) is { IsEmpty: false } topics && topics.Contains(queue.Topic))
        || (Volatile.Read(ref _queues) is { IsEmpty: false } queues && queues.Contains(queue));

    /// <summary>Whether a message waits although its queue doesn't: retries of all topics share the queues of the retry topic.</summary>
    public bool Covers(RocketMQReceivedMessage message) =>
        Volatile.Read(ref _topics) is { IsEmpty: false } topics && topics.Contains(message.WireTopic);

    public void Set(IEnumerable<string> topics, bool paused)
    {
        var changed = topics.ToList();
        ImmutableInterlocked.Update(ref _topics, (known, names) => paused ? known.Union(names) : known.Except(names), changed);
    }

    public void Set(IEnumerable<MessageQueue> queues, bool paused)
    {
        var changed = queues.ToList();
        ImmutableInterlocked.Update(ref _queues, (known, names) => paused ? known.Union(names) : known.Except(names), changed);
    }
}
