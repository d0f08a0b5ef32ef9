using System.Diagnostics;
using RocketAspire.Hosting.Connections;
using RocketAspire.Hosting.Messages;

namespace RocketAspire.Hosting.Survival;

/// <summary>Runs the rounds of <see cref="RocketMQClusterHandle.AssertSurvivesFailoverAsync"/>, and judges each before the next.</summary>
internal sealed class SurvivalCheck(SurvivalStage stage, TopicEnds start)
{
    /// <summary>How long an order may take to reach a topic, beside the time that the healthy round has needed.</summary>
    private static readonly TimeSpan ShortestTimeToTopic = TimeSpan.FromSeconds(15);

    /// <summary>A much longer timeout overflows the timers.</summary>
    private static readonly TimeSpan LongestTimeout = TimeSpan.FromDays(1);

    private readonly SurvivalScope _scope = stage.Scope;
    private FailoverRounds _passed;

    public static async Task<RocketMQFailoverReport> RunAsync(
        SurvivalScope scope, Func<int, CancellationToken, Task<bool>> place, Func<int, CancellationToken, Task<int>> countEffects,
        CancellationToken cancellationToken)
    {
        ThrowIfInvalid(scope.Options);
        ThrowIfPrecious(scope.Cluster.Resource);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, scope.Stopping);
        var services = new TestedServices(scope);
        await using (services.ConfigureAwait(false))
        {
            var held = Claim(scope.Cluster);
            try
            {
                return await RunAsync(scope, services, new(scope, place, countEffects), either.Token).ConfigureAwait(false);
            }
            finally
            {
                lock (held) held.Clear();
            }
        }
    }

    private static async Task<RocketMQFailoverReport> RunAsync(
        SurvivalScope scope, TestedServices services, OrderLedger ledger, CancellationToken token)
    {
        await scope.Cluster.WaitUntilHealthyAsync(token).ConfigureAwait(false);
        var brokers = new TestedBrokers(scope);
        await using (brokers.ConfigureAwait(false))
        {
            await brokers.UntilWritableAsync(token).ConfigureAwait(false);
            var start = await brokers.ReadAsync("the ends of the queues", static masters => TopicEnds.ReadAsync(masters), token)
                .ConfigureAwait(false);
            var stage = new SurvivalStage(scope, services, brokers, new(brokers, start), ledger, new(brokers));
            return await new SurvivalCheck(stage, start).RunRoundsAsync(token).ConfigureAwait(false);
        }
    }

    private static void ThrowIfInvalid(RocketMQFailoverOptions options)
    {
        ArgumentNullException.ThrowIfNull(options.SparedServices);
        ThrowIfOutOfRange(options.CallTimeout, nameof(options.CallTimeout));
        ThrowIfOutOfRange(options.EffectTimeout, nameof(options.EffectTimeout));
        if (!FailoverRounds.All.HasFlag(options.Rounds))
            throw new ArgumentOutOfRangeException(nameof(options), "Rounds has an unknown round");

        static void ThrowIfOutOfRange(TimeSpan? timeout, string name)
        {
            if (timeout <= TimeSpan.Zero || timeout > LongestTimeout)
                throw new ArgumentOutOfRangeException(nameof(options), $"{name} must be positive and at most a day, but is {timeout}");
        }
    }

    private static void ThrowIfPrecious(RocketMQClusterResource cluster)
    {
        if (cluster.Existing is not null)
            throw new InvalidOperationException($"{cluster.Name} is an existing cluster; the test kills brokers, so use local ones");
        if (cluster.IsDataTemporary) return;
        throw new InvalidOperationException(
            $"{cluster.Name} keeps its data, and the test destroys stores; pass --temporary-data=true to the AppHost");
    }

    /// <summary>Takes all broker groups, so that neither an outage nor a second check begins meanwhile.</summary>
    private static HashSet<string> Claim(RocketMQClusterHandle cluster)
    {
        var held = cluster.Resource.GroupsInOutage;
        lock (held)
        {
            if (held.Count > 0)
                throw new InvalidOperationException($"{cluster.Resource.Name} is in an outage or another failover test; end that first");
            held.UnionWith(cluster.Groups);
        }

        return held;
    }

    private async Task<RocketMQFailoverReport> RunRoundsAsync(CancellationToken token)
    {
        var began = Stopwatch.GetTimestamp();
        await RunRoundAsync(FailoverRounds.Healthy, PrepareAsync, token).ConfigureAwait(false);
        var timeToTopic = ShortestTimeToTopic + Stopwatch.GetElapsedTime(began);
        stage.Services.AreRestarted = true;

        await RunRoundAsync(FailoverRounds.Outage, new OutageRound(stage, timeToTopic).RunAsync, token).ConfigureAwait(false);
        var election = new ElectionRound(stage);
        if (election.Applies) await RunRoundAsync(FailoverRounds.Outage, election.RunAsync, token).ConfigureAwait(false);
        await RunRoundAsync(FailoverRounds.Redelivery, new RedeliveryRound(stage, start).RunAsync, token).ConfigureAwait(false);
        await RunRoundAsync(FailoverRounds.LostDisk, new LostDiskRound(stage, timeToTopic).RunAsync, token).ConfigureAwait(false);

        var placed = stage.Ledger.Orders.FindAll(static order => order.Moment != OrderMoment.Never);
        var accepted = placed.Count(static order => order.IsAccepted);
        return new() { Rounds = _passed, Accepted = accepted, NotAccepted = placed.Count - accepted, Notes = _scope.Notes };
    }

    /// <param name="runFault">Returns null when the round doesn't apply.</param>
    private async Task RunRoundAsync(FailoverRounds round, Func<CancellationToken, Task<RoundFacts?>> runFault, CancellationToken token)
    {
        if (!(_scope.Options.Rounds | FailoverRounds.Healthy).HasFlag(round))
        {
            _scope.Note($"The options leave out the round {round}.");
            return;
        }

        _scope.Say($"the round {round} begins");
        var began = Stopwatch.GetTimestamp();
        try
        {
            var before = await stage.Traffic.ReadEndsAsync(null, token).ConfigureAwait(false);
            if (await runFault(token).ConfigureAwait(false) is not { } facts) return;
            await stage.RestoreAsync().ConfigureAwait(false);
            await new RoundJudge(stage, facts, before).RunAsync(token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is not RocketMQFailoverException && !_scope.Stopping.IsCancellationRequested)
        {
            await ThrowAfterRestoreAsync(round, e, token).ConfigureAwait(false);
        }

        _passed |= round;
        _scope.Say($"the round {round} passed in {SurvivalScope.Seconds(Stopwatch.GetElapsedTime(began))}");
    }

    private async Task ThrowAfterRestoreAsync(FailoverRounds round, Exception failure, CancellationToken token)
    {
        var report = token.IsCancellationRequested
            ? ""
            : await ApplicationReport.ReadAsync(_scope.Cluster.Resource, _scope.Host, DeliveryHold.Refusal).ConfigureAwait(false);
        try
        {
            if (round != FailoverRounds.Healthy) await stage.RestoreAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (!_scope.Stopping.IsCancellationRequested)
        {
            var line = $"The application couldn't be restored: {e.Message}";
            _scope.Say(line);
            report += Environment.NewLine + line;
        }

        if (token.IsCancellationRequested) throw new TaskCanceledException($"cancelled in the round {round}{report}", failure, token);
        throw new InvalidOperationException($"The round {round} couldn't run: {failure.Message}{report}", failure);
    }

    /// <summary>Waits for the services and their consumers. A new group may begin behind the messages that it finds.</summary>
    private async Task<RoundFacts?> PrepareAsync(CancellationToken token)
    {
        await stage.Services.UntilRunningAsync(token).ConfigureAwait(false);
        var groups = stage.Services.Running.SelectMany(service => ServiceConnections.ReferencesOf(service, _scope.Cluster.Resource))
            .OfType<RocketMQConsumerGroupResource>().Select(static group => group.GroupName).ToHashSet();
        var limit = SurvivalScope.TimeToJoin;
        var absent = await _scope.TryUntilAsync(limit, () => stage.Brokers.WhyAbsentAsync(groups, token), token).ConfigureAwait(false);
        if (absent is not null) _scope.Note($"After {SurvivalScope.Seconds(limit)}, {absent}. The rounds began without it.");
        stage.Ledger.AddUnplaced();
        return new(FailoverRounds.Healthy, "It places orders without any fault.");
    }
}
