using RocketAspire.Hosting.Connections;

namespace RocketAspire.Hosting.Survival;

/// <summary>Waits for the services and their consumers, because a new group may begin behind the messages that it finds.</summary>
internal sealed class HealthyRound(SurvivalStage stage)
{
    /// <summary>After this time, early orders show whether the application works without the groups that are absent.</summary>
    private static readonly TimeSpan TimeToStart = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan TimeForEffect = TimeSpan.FromSeconds(2);

    /// <summary>For a group that the counted effect doesn't need.</summary>
    private static readonly TimeSpan Stragglers = TimeSpan.FromSeconds(5);

    private readonly SurvivalScope _scope = stage.Scope;

    public async Task<RoundFacts?> RunAsync(CancellationToken token)
    {
        await stage.Services.UntilRunningAsync(token).ConfigureAwait(false);
        var absent = stage.Services.Running.SelectMany(service => ServiceConnections.ReferencesOf(service, _scope.Cluster.Resource))
            .OfType<RocketMQConsumerGroupResource>().Select(static group => group.GroupName).ToHashSet();
        var limit = _scope.Begin(SurvivalScope.TimeToJoin);
        var reason = await WhyAbsentAsync(TimeToStart).ConfigureAwait(false);
        while (reason is not null && !limit.HasPassed())
        {
            var works = await WorksAsync(token).ConfigureAwait(false);
            reason = await WhyAbsentAsync(works ? Stragglers : TimeForEffect).ConfigureAwait(false);
            if (works) break;
        }

        if (reason is not null) _scope.Note($"The rounds began although {reason}.");
        stage.Ledger.AddUnplaced();
        return new(FailoverRounds.Healthy, "Orders arrived without any fault.");

        Task<string?> WhyAbsentAsync(TimeSpan after) =>
            _scope.TryUntilAsync(after, () => stage.Brokers.WhyAbsentAsync(absent, token), token);
    }

    /// <summary>Whether an early order has passed a group and had its effect. Otherwise it places another one.</summary>
    private async Task<bool> WorksAsync(CancellationToken token)
    {
        await stage.Ledger.CountAsync(stage.Ledger.Orders, token).ConfigureAwait(false);
        if (stage.Ledger.Orders.Exists(static order => order.HadEffect))
        {
            await stage.Traffic.DiscoverAsync(token).ConfigureAwait(false);
            if (stage.Traffic.Groups.Count > 0) return true;
        }

        await stage.Ledger.PlaceOneAsync(OrderMoment.Early, token).ConfigureAwait(false);
        return false;
    }
}
