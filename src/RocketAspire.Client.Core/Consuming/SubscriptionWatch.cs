using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// Detects members of a group with different subscriptions. The group distributes all queues among its members, so each member misses
/// messages that only the other one subscribes to. Each member checks its successor in the member list when that one changes, so two
/// members detect each difference.
/// </summary>
internal sealed class SubscriptionWatch(GroupSession session, ILogger logger)
{
    // An account may lack the permission to ask, and each refusal is an entry in the broker's audit log.
    private const int MostAttempts = 3;

    private string? _next;
    private int _attemptsLeft;

    /// <summary>Members that pop read all queues of their topics, so only different filters for one topic lose messages.</summary>
    public bool OnlySharedTopics { get; init; }

    /// <param name="members">The ids of all members, sorted.</param>
    public async ValueTask CheckAsync(IReadOnlyList<string> members, CancellationToken cancellationToken)
    {
        var place = members.ToList().IndexOf(session.Client.ClientId);
        if (place < 0 || members.Count < 2) return;
        var next = members[(place + 1) % members.Count];
        if (next != _next) (_next, _attemptsLeft) = (next, MostAttempts);
        if (_attemptsLeft == 0) return;
        _attemptsLeft--;
        if (await session.Calls.RunningInfoAsync(next, cancellationToken).ConfigureAwait(false) is not { } info) return;
        _attemptsLeft = 0;
        if (Difference(session.Subscriptions, info.Subscriptions, OnlySharedTopics) is { } difference)
            Log.SubscriptionsDiffer(logger, session.Calls.Group, session.Client.ClientId, next, difference);
    }

    /// <summary>Describes the first difference; null when the subscriptions are equal.</summary>
    internal static string? Difference(
        IEnumerable<SubscriptionData> own, IEnumerable<SubscriptionData> others, bool onlySharedTopics = false)
    {
        var (mine, theirs) = (ByTopic(own), ByTopic(others));
        foreach (var topic in mine.Keys.Union(theirs.Keys).Order(StringComparer.Ordinal))
        {
            var (wanted, there) = (mine.GetValueOrDefault(topic), theirs.GetValueOrDefault(topic));
            if (wanted is null || there is null ? onlySharedTopics : wanted.SelectsSame(there)) continue;
            return $"for {topic} the first subscribes to {wanted?.SubString ?? "nothing"} and the second to "
                + $"{there?.SubString ?? "nothing"}";
        }

        return null;
    }

    private static Dictionary<string, SubscriptionData> ByTopic(IEnumerable<SubscriptionData> subscriptions) => subscriptions
        .Where(static subscription => !subscription.Topic.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal))
        .ToDictionary(static subscription => subscription.Topic, StringComparer.Ordinal);
}
