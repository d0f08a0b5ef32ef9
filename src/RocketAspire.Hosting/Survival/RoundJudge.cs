using RocketAspire.Hosting.Messages;

namespace RocketAspire.Hosting.Survival;

/// <summary>Ends a round with new orders, waits until the application is quiet, and applies the law to the orders of all rounds.</summary>
/// <param name="before">The queues at the beginning of the round.</param>
internal sealed class RoundJudge(SurvivalStage stage, RoundFacts facts, TopicEnds before)
{
    /// <summary>The time between two looks at the groups, in which an outbox sends what a handler has left in it.</summary>
    private static readonly TimeSpan SecondLook = TimeSpan.FromSeconds(1);

    private readonly OrderLedger _ledger = stage.Ledger;

    /// <exception cref="RocketMQFailoverException">The application has failed the round.</exception>
    public async Task RunAsync(CancellationToken token)
    {
        var services = stage.Services;
        var accepts = await _ledger.TryPlaceUntilAcceptedAsync(() => services.UntilRunningAsync(token), () => services.MayBeStarting, token)
            .ConfigureAwait(false);
        string? unfinished = null;
        if (accepts)
        {
            await _ledger.PlaceBatchAsync(OrderMoment.Healthy, token).ConfigureAwait(false);
            unfinished = await SettleAsync(token).ConfigureAwait(false);
        }
        else
        {
            await _ledger.CountAsync(_ledger.Orders, token).ConfigureAwait(false);
        }

        var ends = await stage.Traffic.ReadEndsAsync(null, token).ConfigureAwait(false);
        var verdict = new RoundVerdict(facts, _ledger, ends.NewSince(before), stage.Scope.EffectTimeout)
        {
            AcceptsOrders = accepts,
            Unfinished = unfinished,
        };
        if (verdict.IsFailure) throw verdict.ToException(await DescribeApplicationAsync().ConfigureAwait(false));
        if (verdict.DeadLetters is { } letters) stage.Scope.Note($"No order is lost, but the round {facts.Round} left {letters}.");
    }

    /// <summary>Ends with a count of all orders. The time that a crashed consumer needs to start doesn't count as lateness.</summary>
    /// <returns>What the groups haven't finished; null when they have, or when effects are missing.</returns>
    private async Task<string?> SettleAsync(CancellationToken token)
    {
        var wait = stage.Scope.Begin(stage.Scope.EffectTimeout);
        var absent = stage.Traffic.Groups.Select(static group => group.Name).ToHashSet();
        var finished = new HashSet<(string Group, string Topic)>();
        var looks = 0;
        string? unfinished = null;
        while (!wait.HasPassed())
        {
            await stage.Services.UntilRunningAsync(token).ConfigureAwait(false);
            await _ledger.CountAsync(_ledger.Orders.Where(static order => order.IsOpen), token).ConfigureAwait(false);
            if (IsDecided())
            {
                unfinished = await WhyUnfinishedAsync(finished, token).ConfigureAwait(false);
                if (unfinished is null && looks++ > 0)
                {
                    await _ledger.CountAsync(_ledger.Orders, token).ConfigureAwait(false);
                    if (IsDecided()) return null;
                }

                if (unfinished is null) finished.Clear();
            }

            var isStarting = stage.Services.MayBeStarting
                && await stage.Brokers.WhyAbsentAsync(absent, token).ConfigureAwait(false) is not null;
            if (isStarting) wait = stage.Scope.Begin(stage.Scope.EffectTimeout);
            await Task.Delay(IsDecided() && unfinished is not null ? SecondLook / 4 : SecondLook, token).ConfigureAwait(false);
        }

        await stage.Traffic.DiscoverAsync(token).ConfigureAwait(false);
        unfinished = await WhyUnfinishedAsync(finished, token).ConfigureAwait(false);
        await _ledger.CountAsync(_ledger.Orders, token).ConfigureAwait(false);
        return unfinished;

        bool IsDecided() => !_ledger.HasOpenOrders || _ledger.HasTooManyEffects;
    }

    /// <param name="finished">Those that were empty once. Under a steady load, all are seldom empty at the same moment.</param>
    private async Task<string?> WhyUnfinishedAsync(HashSet<(string Group, string Topic)> finished, CancellationToken token)
    {
        if (await facts.WhyUnfinished(token).ConfigureAwait(false) is { } ofRound) return ofRound;
        if (finished.Count == 0) await stage.Traffic.DiscoverAsync(token).ConfigureAwait(false);
        var pairs = stage.Traffic.Groups.SelectMany(static group => group.Topics, static (group, topic) => (group.Name, topic));
        foreach (var (group, topic) in pairs.Except(finished).ToList())
        {
            var left = await stage.Brokers.Messages.BacklogAsync(topic, group, token).ConfigureAwait(false);
            if (left.Gap is not null) return $"group {group} in topic {topic}: {left.Gap}";
            if (left.Count > 0) return $"group {group} hasn't finished {left.Count} messages of topic {topic}";
            finished.Add((group, topic));
        }

        return null;
    }

    private async Task<string> DescribeApplicationAsync()
    {
        var topic = stage.Traffic.Topics.FirstOrDefault();
        var groups = topic is null ? [] : await stage.Brokers.Messages.ExplainAsync(topic, group: null).ConfigureAwait(false);
        var errors = await ApplicationReport.ReadAsync(stage.Scope.Cluster.Resource, stage.Scope.Host, DeliveryHold.Refusal)
            .ConfigureAwait(false);
        return string.Concat(groups.Select(static line => Environment.NewLine + line)) + facts.EarlierErrors + errors;
    }
}
