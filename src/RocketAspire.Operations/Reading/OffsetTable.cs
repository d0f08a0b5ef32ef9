using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations.Reading;

/// <summary>The offsets that one broker has stored. A request for a single offset may answer 0 for a missing one.</summary>
/// <param name="Rows">The offsets of each topic and group, by queue.</param>
internal sealed record OffsetTable(IReadOnlyDictionary<(string Topic, string Group), Dictionary<int, long>> Rows)
{
    /// <summary>Null when the broker has none.</summary>
    public long? Of(string topic, string group, int queueId)
    {
        if (!Rows.TryGetValue((topic, group), out var queues)) return null;
        return queues.TryGetValue(queueId, out var offset) ? offset : null;
    }

    /// <summary>The part of a queue that a group hasn't passed.</summary>
    public QueueRange Backlog(string group, QueueRange queue) => queue.From(Of(queue.Topic, group, queue.Id));

    /// <summary>The part of a queue of Apache's revive log that the broker has yet to deal with.</summary>
    public QueueRange Unsettled(QueueRange queue)
    {
        // Unlike a consumer's offset, this one names the last finished record.
        var lastSettled = Of(queue.Topic, PopTopics.ReviveGroup, queue.Id);
        return queue.From(lastSettled + 1);
    }
}
