using System.Diagnostics;
using RocketAspire.Clusters.Waits;

namespace RocketAspire.Hosting.Survival;

/// <summary>Runs the rounds of <see cref="RocketMQClusterHandle.AssertSurvivesFailoverAsync"/>, and judges each before the next.</summary>
internal sealed class SurvivalCheck(SurvivalStage stage, TopicEnds start)
{
    /// <summary>A much longer timeout overflows the timers.</summary>
    private static readonly TimeSpan LongestTimeout = TimeSpan.FromDays(1);

    private readonly SurvivalScope _scope = stage.Scope;
    private readonly List<string> _covered = [];
    private FailoverRounds _passed;

    public static async Task<RocketMQFailoverReport> RunAsync(
        SurvivalScope scope, OrderCallbacks callbacks, CancellationToken cancellationToken)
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
                return await RunAsync(scope, services, new(scope, callbacks), either.Token).ConfigureAwait(false);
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
            var stage = new SurvivalStage(scope, services, brokers, new(brokers, start), ledger);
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
        await RunRoundAsync(FailoverRounds.Healthy, new HealthyRound(stage).RunAsync, token).ConfigureAwait(false);
        _scope.TimeToTopic += Stopwatch.GetElapsedTime(began);
        await stage.Roles.LearnAsync(stage.Traffic, token).ConfigureAwait(false);
        stage.Services.AreRestarted = true;

        await RunRoundAsync(FailoverRounds.Outage, new OutageRound(stage).RunAsync, token).ConfigureAwait(false);
        var election = new ElectionRound(stage);
        if (election.Applies)
        {
            // The leaders' connections tell who has sent, and they end in this round.
            await stage.Origins.LearnAsync(token).ConfigureAwait(false);
            await RunRoundAsync(FailoverRounds.Outage, election.RunAsync, token).ConfigureAwait(false);
        }

        await RunCrashesAsync(token).ConfigureAwait(false);
        await RunRoundAsync(FailoverRounds.Redelivery, new RedeliveryRound(stage, start).RunAsync, token).ConfigureAwait(false);
        await RunRoundAsync(FailoverRounds.LostDisk, new LostDiskRound(stage).RunAsync, token).ConfigureAwait(false);

        var placed = stage.Ledger.Orders.FindAll(static order => order.IsBinding);
        var accepted = placed.Count(static order => order.IsAccepted);
        return new()
        {
            Rounds = _passed,
            Accepted = accepted,
            NotAccepted = placed.Count - accepted,
            Covered = [DescribePath(), .. _covered],
            Notes = _scope.Notes,
        };
    }

    /// <summary>Judges each crash by itself, so that a message never needs a retry for each of them.</summary>
    private async Task RunCrashesAsync(CancellationToken token)
    {
        if (!IsChosen(FailoverRounds.Crash)) return;
        foreach (var plan in await CrashPlan.ForEachServiceAsync(stage, token).ConfigureAwait(false))
        {
            var crash = new CrashRound(stage, plan);
            while (!plan.IsDone) await RunRoundAsync(FailoverRounds.Crash, crash.RunAsync, token, plan.Service.Name).ConfigureAwait(false);
        }
    }

    /// <summary>Notes a round that isn't.</summary>
    private bool IsChosen(FailoverRounds round)
    {
        var isChosen = (_scope.Options.Rounds | FailoverRounds.Healthy).HasFlag(round);
        if (!isChosen) _scope.Note($"The options leave out the round {round}.");
        return isChosen;
    }

    /// <param name="runFault">Returns null when the round doesn't apply.</param>
    private async Task RunRoundAsync(
        FailoverRounds round, Func<CancellationToken, Task<RoundFacts?>> runFault, CancellationToken token, string? service = null)
    {
        if (!IsChosen(round)) return;
        var title = service is null ? $"the round {round}" : $"the round {round} of {service}";
        _scope.Say($"{title} begins");
        if (round != FailoverRounds.Healthy) _scope.FaultBegan = DateTimeOffset.UtcNow;
        var began = Stopwatch.GetTimestamp();
        try
        {
            var earlierOrders = stage.Ledger.Orders.Count;
            var before = await stage.Traffic.ReadEndsAsync(null, token).ConfigureAwait(false);
            if (await runFault(token).ConfigureAwait(false) is not { } facts) return;
            await stage.RestoreAsync().ConfigureAwait(false);
            await new RoundJudge(stage, facts, before, earlierOrders).RunAsync(token).ConfigureAwait(false);
            if (round != FailoverRounds.Healthy) _covered.Add($"{round}: {facts.Story}");
        }
        catch (Exception e) when (e is not RocketMQFailoverException && !_scope.Stopping.IsCancellationRequested)
        {
            await ThrowAfterRestoreAsync(round, e, token).ConfigureAwait(false);
        }

        _passed |= round;
        _scope.Say($"{title} passed in {SurvivalScope.Seconds(Stopwatch.GetElapsedTime(began))}");
    }

    private async Task ThrowAfterRestoreAsync(FailoverRounds round, Exception failure, CancellationToken token)
    {
        var report = token.IsCancellationRequested ? "" : await FaultNoise.ReportAsync(_scope).ConfigureAwait(false);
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

    private string DescribePath()
    {
        var topics = stage.Traffic.Topics.ConvertAll(topic => $"topic {topic} from {SendersOf(topic)}");
        var groups = stage.Traffic.Groups.ConvertAll(stage.Roles.NameOf);
        return $"The orders passed {Names.List(topics)}; and {(groups.Count == 0 ? "no group" : Names.List(groups))}.";

        string SendersOf(string topic) => ServiceRoles.Describe(stage.Roles.SendersOf(topic).ConvertAll(static service => service.Name));
    }
}
