using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations;

/// <param name="MayBeMore">A part couldn't be counted, so a count of 0 proves nothing.</param>
internal readonly record struct Unread(long Count, bool MayBeMore = false)
{
    public static Unread Unknown => new(0, MayBeMore: true);

    public bool IsNone => Count == 0 && !MayBeMore;

    public static Unread operator +(Unread left, Unread right) => new(left.Count + right.Count, left.MayBeMore || right.MayBeMore);

    public static Unread SkippedBy(IEnumerable<OffsetMove> moves) => new(moves.Sum(static one => one.Skipped));

    public override string ToString() =>
        !MayBeMore ? $"{Count} unread messages" : Count > 0 ? $"at least {Count} unread messages" : "an unknown number of unread messages";
}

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
