using RocketAspire.Clusters.Waits;

namespace RocketAspire.Hosting.Survival;

/// <summary>Ends a round with new orders, waits until the application is quiet, and applies the law to the orders of all rounds.</summary>
/// <param name="before">The queues at the beginning of the round.</param>
/// <param name="earlierOrders">The number of orders at that time.</param>
internal sealed class RoundJudge(SurvivalStage stage, RoundFacts facts, TopicEnds before, int earlierOrders)
{
    /// <summary>The time between two looks at the groups, in which an outbox sends what a handler has left in it.</summary>
    private static readonly TimeSpan SecondLook = TimeSpan.FromSeconds(1);

    private readonly OrderLedger _ledger = stage.Ledger;

    // The groups that were empty once in this look. Under a steady load, all are seldom empty at the same moment.
    private readonly HashSet<ActiveGroup> _finished = [];

    // The groups whose consumers haven't been seen yet.
    private HashSet<string> _absent = [];
    private WaitLimit _wait = stage.Scope.Begin(stage.Scope.EffectTimeout);

    private bool IsDecided => !_ledger.HasOpenOrders || _ledger.HasTooManyEffects;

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
            Accepted = _ledger.Orders.Skip(earlierOrders).Count(static order => order.IsAccepted),
            AcceptsOrders = accepts,
            Unfinished = unfinished,
        };
        if (verdict.IsFailure) throw await ExplainAsync(verdict, token).ConfigureAwait(false);
        if (verdict.DeadLetters is { } letters) stage.Scope.Note($"No order is lost, but the round {facts.Round} left {letters}.");
        if (await WhyNotRepeatedAsync(token).ConfigureAwait(false) is { } once)
            stage.Scope.Note($"After {SurvivalScope.Seconds(stage.Scope.EffectTimeout)}, {once}, so a later repetition is untested.");
    }

    /// <summary>Waits until the application is quiet at two looks, and ends with a count of all orders.</summary>
    /// <returns>What the groups haven't finished; null when they have, or when effects are missing.</returns>
    private async Task<string?> SettleAsync(CancellationToken token)
    {
        _absent = [.. stage.Traffic.Groups.Select(static group => group.Name)];
        _wait = stage.Scope.Begin(stage.Scope.EffectTimeout);
        if (await TryWaitUntilQuietAsync(token).ConfigureAwait(false))
        {
            while (await TryLookAgainAsync(token).ConfigureAwait(false))
            {
                await _ledger.CountAsync(_ledger.Orders, token).ConfigureAwait(false);
                if (IsDecided) return null;
            }
        }

        await stage.Traffic.DiscoverAsync(token).ConfigureAwait(false);
        var unfinished = await WhyUnfinishedAsync(token).ConfigureAwait(false);
        await _ledger.CountAsync(_ledger.Orders, token).ConfigureAwait(false);
        return unfinished;
    }

    private async Task<bool> TryLookAgainAsync(CancellationToken token)
    {
        _finished.Clear();
        await PauseAsync(SecondLook, token).ConfigureAwait(false);
        return await TryWaitUntilQuietAsync(token).ConfigureAwait(false);
    }

    /// <summary>Returns false when the time is over.</summary>
    private async Task<bool> TryWaitUntilQuietAsync(CancellationToken token)
    {
        while (!_wait.HasPassed())
        {
            await stage.Services.UntilRunningAsync(token).ConfigureAwait(false);
            await _ledger.CountAsync(_ledger.Orders.Where(static order => order.IsOpen), token).ConfigureAwait(false);
            if (await IsQuietAsync(token).ConfigureAwait(false)) return true;
            await PauseAsync(SecondLook / 5, token).ConfigureAwait(false);
        }

        return false;
    }

    /// <summary>The time that a crashed consumer needs to start doesn't count as lateness.</summary>
    private async Task PauseAsync(TimeSpan pause, CancellationToken token)
    {
        var isStarting = stage.Services.MayBeStarting
            && await stage.Brokers.WhyAbsentAsync(_absent, token).ConfigureAwait(false) is not null;
        if (isStarting) _wait = stage.Scope.Begin(stage.Scope.EffectTimeout);
        await Task.Delay(pause, token).ConfigureAwait(false);
    }

    private async Task<bool> IsQuietAsync(CancellationToken token)
    {
        if (!IsDecided) return false;
        var awaitsRepetition = !_ledger.HasTooManyEffects && await WhyNotRepeatedAsync(token).ConfigureAwait(false) is not null;
        if (awaitsRepetition) return false;
        return await WhyUnfinishedAsync(token).ConfigureAwait(false) is null;
    }

    private async Task<string?> WhyUnfinishedAsync(CancellationToken token)
    {
        if (await facts.WhyUnfinished(token).ConfigureAwait(false) is { } ofRound) return ofRound;
        if (_finished.Count == 0) await stage.Traffic.DiscoverAsync(token).ConfigureAwait(false);
        foreach (var group in stage.Traffic.Groups.Except(_finished).ToList())
        {
            if (await stage.Brokers.WhyUnfinishedAsync(group, token).ConfigureAwait(false) is { } reason) return reason;
            _finished.Add(group);
        }

        return null;
    }

    private Task<string?> WhyNotRepeatedAsync(CancellationToken token) =>
        facts.Unanswered?.WhyNotRepeatedAsync(token) ?? Task.FromResult<string?>(null);

    private async Task<RocketMQFailoverException> ExplainAsync(RoundVerdict verdict, CancellationToken token)
    {
        Dictionary<TrackedOrder, Hop> hops = [];
        foreach (var order in verdict.Followed) hops[order] = await TryFindHopAsync(order, token).ConfigureAwait(false);

        // Consumers, retries and dead letters matter only where a group hasn't done its work.
        var needsGroups = hops.Count == 0
            || hops.Values.Any(static hop => hop.Kind is HopKind.Unknown or HopKind.Unfinished or HopKind.DeadLetter);
        var topic = needsGroups ? stage.Traffic.Topics.FirstOrDefault() : null;
        var groups = topic is null ? [] : await stage.Brokers.Messages.ExplainAsync(topic, group: null).ConfigureAwait(false);
        var errors = await FaultNoise.ErrorsAsync(stage.Scope).ConfigureAwait(false);
        var ofGroups = string.Concat(groups.Select(static line => Environment.NewLine + line));
        return verdict.ToException(hops, ofGroups + facts.EarlierErrors + errors);
    }

    private async Task<Hop> TryFindHopAsync(TrackedOrder order, CancellationToken token)
    {
        try
        {
            return await new OrderTrail(stage, order).FindHopAsync(facts, token).ConfigureAwait(false);
        }
        catch (Exception e) when (!token.IsCancellationRequested)
        {
            // No failure of the explanation may replace the verdict.
            stage.Scope.Say($"order {order} can't be followed: {e.Message}");
            return new(HopKind.Unknown, [], "");
        }
    }
}
