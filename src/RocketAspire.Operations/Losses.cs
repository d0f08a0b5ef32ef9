using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations;

/// <summary>Counts the unread messages that a deletion destroys.</summary>
internal sealed class Losses(OperationContext call)
{
    private readonly Lazy<Task<WaitingCounts>> _waiting = new(() => WaitingCounts.ReadAsync(call));

    /// <summary>The backlog of a topic's slowest group, its waiting messages, and the retries of the groups that pop it.</summary>
    public async Task<Unread> OfTopicAsync(string topic, IEnumerable<string> groups)
    {
        var backlog = await TopicOps.UnreadAsync(call, topic).ConfigureAwait(false);
        var unread = Unread.SkippedBy(backlog);
        unread += await WaitingAsync(topic).ConfigureAwait(false);
        foreach (var group in groups)
        {
            unread += await PopRetriesAsync(topic, group).ConfigureAwait(false);
            unread += await PoppedAsync(group).ConfigureAwait(false);
        }

        return unread;
    }

    public async Task<Unread> WaitingAsync(string topic)
    {
        var counts = await _waiting.Value.ConfigureAwait(false);
        return new(counts.Of(topic), MayBeMore: !counts.IsComplete);
    }

    public async Task<Unread> RetriesAsync(string group)
    {
        var delayed = await WaitingAsync(TopicNames.Retry(group)).ConfigureAwait(false);
        var popped = await PoppedAsync(group).ConfigureAwait(false);
        return delayed + popped;
    }

    public async Task<Unread> DeadLettersAsync(string group)
    {
        var queues = await TopicOps.QueuesAsync(call, TopicNames.Dlq(group)).ConfigureAwait(false);
        return Unread.SkippedBy(queues);
    }

    private async Task<Unread> PopRetriesAsync(string topic, string group)
    {
        string[] retryTopics = [PopTopics.StoredRetry(topic, group, v2: false), PopTopics.StoredRetry(topic, group, v2: true)];
        var backlog = await OffsetOps.BacklogAsync(call, group, null).ConfigureAwait(false);
        return Unread.SkippedBy(backlog.Where(one => retryTopics.Contains(one.Queue.Topic)));
    }

    /// <summary>It is only known whether a group has popped messages, not how many.</summary>
    private async Task<Unread> PoppedAsync(string group)
    {
        var counts = await _waiting.Value.ConfigureAwait(false);
        return counts.HasPops(group) ? Unread.Unknown : default;
    }
}
