using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations;

/// <summary>Counts the unread messages that a deletion destroys.</summary>
internal sealed class Losses(OperationContext call)
{
    private readonly Lazy<Task<WaitingCounts>> _waiting = new(() => WaitingCounts.ReadAsync(call));

    /// <summary>The backlog of a topic's slowest group, its waiting messages, and the retries of the groups that pop it.</summary>
    public async Task<Unread> OfTopicAsync(string topic, IEnumerable<string> groups)
    {
        var unread = Unread.SkippedBy(await TopicOps.UnreadAsync(call, topic).ConfigureAwait(false));
        unread += await WaitingAsync(topic).ConfigureAwait(false);
        foreach (var group in groups)
        {
            string[] retryTopics = [PopTopics.StoredRetry(topic, group, v2: false), PopTopics.StoredRetry(topic, group, v2: true)];
            var backlog = await OffsetOps.BacklogAsync(call, group, null).ConfigureAwait(false);
            unread += Unread.SkippedBy(backlog.Where(one => retryTopics.Contains(one.Queue.Topic)));
            unread += await PoppedAsync(group).ConfigureAwait(false);
        }

        return unread;
    }

    /// <summary>The delayed messages and open transactions of a topic.</summary>
    public async Task<Unread> WaitingAsync(string topic)
    {
        var counts = await _waiting.Value.ConfigureAwait(false);
        return new(counts.Of(topic), !counts.IsComplete);
    }

    public async Task<Unread> RetriesAsync(string group) =>
        await WaitingAsync(TopicNames.Retry(group)).ConfigureAwait(false) + await PoppedAsync(group).ConfigureAwait(false);

    public async Task<Unread> DeadLettersAsync(string group) =>
        Unread.SkippedBy(await TopicOps.QueuesAsync(call, TopicNames.Dlq(group)).ConfigureAwait(false));

    private async Task<Unread> PoppedAsync(string group) =>
        (await _waiting.Value.ConfigureAwait(false)).HasPops(group) ? Unread.Unknown : default;
}
