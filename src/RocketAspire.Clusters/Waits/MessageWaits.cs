using RocketAspire.Client;

namespace RocketAspire.Clusters.Waits;

/// <summary>The assertions on messages that the test server and the handle of an AppHost's cluster both offer.</summary>
internal sealed class MessageWaits(IMessageSource source, Waiter waiter)
{
    private const int MostIds = 100;

    /// <summary>Null when there are enough.</summary>
    public static string? Missing(long there, int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        return there >= count ? null : $"there are {there}";
    }

    /// <summary>Returns the whole topic, or throws <see cref="IMessageSource.Failure"/>.</summary>
    public async Task<IReadOnlyList<RocketMQReceivedMessage>> GetAsync(string topic, CancellationToken cancellationToken)
    {
        TopicContents read = new([], null);
        await waiter.UntilAsync(
            $"the brokers to show topic {topic}",
            async token =>
            {
                if (await source.WhyLateAsync(token).ConfigureAwait(false) is { } late) return late;
                read = await source.ReadAsync(topic, token).ConfigureAwait(false);
                return null;
            },
            () => source.ExplainAsync(topic, null), null, cancellationToken).ConfigureAwait(false);
        if (read.Gap is null) return read.Messages;
        var causes = await Waiter.LinesAsync(() => source.ExplainAsync(topic, null)).ConfigureAwait(false);
        throw source.Failure($"Topic {topic} can't be read: {read.Gap}.{causes}");
    }

    public async Task<IReadOnlyList<RocketMQReceivedMessage>> WaitForAsync(
        string topic, int count, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        if (count == 0) return await GetAsync(topic, cancellationToken).ConfigureAwait(false);
        IReadOnlyList<RocketMQReceivedMessage> messages = [];
        await waiter.UntilAsync(
            $"{count} messages in topic {topic}",
            async token =>
            {
                if (Missing(await source.CountAsync(topic, token).ConfigureAwait(false), count) is { } few) return few;
                (messages, var gap) = await source.ReadAsync(topic, token).ConfigureAwait(false);
                return WithGap(Missing(messages.Count, count), gap);
            },
            () => source.ExplainAsync(topic, null), timeout, cancellationToken).ConfigureAwait(false);
        return messages;
    }

    public async Task<RocketMQReceivedMessage> WaitForAsync(
        string topic, Func<RocketMQReceivedMessage, bool> matches, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        RocketMQReceivedMessage? found = null;
        await WatchAsync("a matching message", topic, messages =>
        {
            found = messages.FirstOrDefault(matches);
            return found is null ? $"there are {messages.Count}, and none matches" : null;
        }, timeout, cancellationToken).ConfigureAwait(false);
        return found!;
    }

    public Task<IReadOnlyList<RocketMQReceivedMessage>> WaitForAsync<TId>(
        string topic, IEnumerable<TId> ids, Func<RocketMQReceivedMessage, TId> idOf, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(ids);
        ArgumentNullException.ThrowIfNull(idOf);
        var expected = ids.Distinct().ToList();
        if (expected.Count == 0) throw new ArgumentException("The list of ids is empty, so the wait would check nothing.", nameof(ids));
        return WatchAsync("a message for each id", topic, messages =>
        {
            var found = messages.Select(idOf).Distinct().ToList();
            var missing = expected.Except(found).ToList();
            var others = found.Count == 0 ? "" : $". The messages that were read have the ids {Names.List(found)}";
            return missing.Count == 0 ? null : $"there is no message for {Names.List(missing, MostIds)}{others}";
        }, timeout, cancellationToken);
    }

    public Task UntilConsumedAsync(string topic, string group, TimeSpan? timeout, CancellationToken cancellationToken) =>
        UntilConsumedAsync(topic, group, token => source.BacklogAsync(topic, group, token), timeout, cancellationToken);

    /// <param name="backlog">Stands in for <see cref="IMessageSource.BacklogAsync"/>.</param>
    public Task UntilConsumedAsync(
        string topic, string group, Func<CancellationToken, Task<MessagesLeft>> backlog, TimeSpan? timeout,
        CancellationToken cancellationToken) => waiter.UntilAsync(
        $"group {group} to consume topic {topic}",
        async token =>
        {
            // In the other order, a first message that arrives between the two reads would count as consumed.
            var isEmpty = await source.CountAsync(topic, token).ConfigureAwait(false) == 0;
            var (left, gap) = await backlog(token).ConfigureAwait(false);
            return gap ?? (left > 0 ? $"{left} messages are left" : isEmpty ? $"topic {topic} has no message" : null);
        },
        () => source.ExplainAsync(topic, group), timeout, cancellationToken);

    private static string? WithGap(string? missing, string? gap) => missing is null || gap is null ? missing : $"{missing}, and {gap}";

    /// <summary>Reads the topic whenever it has changed, until <paramref name="check"/> misses nothing.</summary>
    private async Task<IReadOnlyList<RocketMQReceivedMessage>> WatchAsync(
        string what, string topic, Func<IReadOnlyList<RocketMQReceivedMessage>, string?> check, TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        TopicContents read = new([], null);
        string? missing = null;
        await waiter.UntilAsync(
            $"{what} in topic {topic}",
            async token =>
            {
                var count = await source.CountAsync(topic, token).ConfigureAwait(false);
                // Only a read tells an empty topic from one that can't be read.
                if (count > 0 && count == read.Messages.Count && read.Gap is null) return missing;
                read = await source.ReadAsync(topic, token).ConfigureAwait(false);
                missing = WithGap(Waiter.CallTest(() => check(read.Messages)), read.Gap);
                return missing;
            },
            () => source.ExplainAsync(topic, null), timeout, cancellationToken).ConfigureAwait(false);
        return read.Messages;
    }
}
