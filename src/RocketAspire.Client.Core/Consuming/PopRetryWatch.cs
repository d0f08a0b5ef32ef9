using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Client.Routing;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// Warns when a group that has stopped popping leaves messages in the retry topics of pops, which members with queues read only with
/// ReadPopRetries. Such messages appear in the minutes after a deployment, so the pauses between the checks double.
/// </summary>
/// <remarks>
/// Once no member has <c>Pop</c> or <c>ReadPopRetries</c>, brokers no longer list these topics for the group, because no consumer
/// subscribes to them.
/// </remarks>
internal sealed class PopRetryWatch(GroupSession session, ILogger logger)
{
    private static readonly TimeSpan LongestPause = TimeSpan.FromHours(1);

    // The group's offset in each queue that had a backlog at the last check.
    private readonly Dictionary<MessageQueue, long> _waiting = [];
    private readonly HashSet<string> _refused = new(StringComparer.Ordinal);
    private readonly ConsumerGroupCalls _calls = session.Calls;
    private TimeSpan _pause = session.Settings.PersistInterval;

    /// <summary>Returns the pause before the next check.</summary>
    public async Task<TimeSpan> CheckAsync(CancellationToken cancellationToken)
    {
        foreach (var retries in SubscriptionBuilder.PopRetries([.. session.Subscriptions], _calls.Group))
        {
            if (_refused.Contains(retries.Topic)) continue;
            try
            {
                var (address, answer) = await session.Client.Connection
                    .AskAnyNameServerAsync(() => RouteCache.RouteRequest(retries.Topic), cancellationToken).ConfigureAwait(false);
                if (RouteCache.ReadRoute(answer, address) is not { } route) continue;
                foreach (var queue in RoutedQueues.Of(retries.Topic, route).Readable)
                    await CheckAsync(queue, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception e) when (Failures.IsCluster(e))
            {
                // The consumer's own requests report an outage, and its account needs no permission for these topics.
                if (!Failures.IsTransient(e)) _refused.Add(retries.Topic);
            }
        }

        return _pause = _pause < LongestPause / 2 ? _pause * 2 : LongestPause;
    }

    private async Task CheckAsync(MessageQueue queue, CancellationToken cancellationToken)
    {
        // Without an offset, this is the retry topic of another group with a similar name.
        var offset = await _calls.StoredOffsetAsync(queue, cancellationToken).ConfigureAwait(false);
        var count = offset < 0 ? 0 : await _calls.MaxOffsetAsync(queue, cancellationToken).ConfigureAwait(false)
            - Math.Max(offset, await _calls.MinOffsetAsync(queue, cancellationToken).ConfigureAwait(false));
        var isSame = _waiting.Remove(queue, out var before) && before == offset;
        if (count <= 0) return;
        _waiting[queue] = offset;
        // Another member may still read the queue. If so, the offset has moved at the next check, which comes soon.
        if (isSame) Log.PopRetriesUnread(logger, _calls.Group, count, queue.Topic, queue.BrokerName);
        else _pause = session.Settings.PersistInterval;
    }
}
