using System.Diagnostics;
using System.Runtime.ExceptionServices;
using RocketAspire.Testing.Injection;

namespace RocketAspire.Testing.Chaos;

/// <param name="Fired">The faults that found their message. One that is cut short can disturb a run too.</param>
/// <param name="Failure">Null when the test passed.</param>
internal sealed record RunOutcome(List<(PlannedFault Planned, MessageFault Armed)> Fired, Exception? Failure, string? FailingCall);

/// <param name="Seed">Null for the first run, whose failure is thrown.</param>
/// <param name="Suspect">The <see cref="RunOutcome.FailingCall"/> of the run that this one checks.</param>
internal sealed record RunPlan(int? Seed, List<PlannedFault> Faults, string? Suspect = null);

/// <summary>Runs one test without faults and with each seed, and reduces the faults of the first seed that fails.</summary>
/// <remarks>An exception of the run without faults reaches the test unchanged.</remarks>
internal sealed class ChaosTrial(RocketMQChaosOptions options, Func<RocketMQChaosRun, Task> test)
{
    private static readonly TimeSpan ShrinkingTime = TimeSpan.FromMinutes(2);

    /// <summary>A set of faults counts as reliable when it fails so many more times in a row.</summary>
    private const int Repeats = 4;

    private readonly ReferenceRun _reference = new();
    private long _firstFailure;
    private RocketMQChaosException? _unreliable;

    private bool IsOutOfTime => _firstFailure != 0 && Stopwatch.GetElapsedTime(_firstFailure) > ShrinkingTime;

    private bool IsReplay => options.Replay.Count > 0;

    public async Task<RocketMQChaosReport> RunAsync()
    {
        CommitWatch.Start();
        await RunAsync(new(null, []), "without faults").ConfigureAwait(false);
        var allowed = IsReplay ? RocketMQFaults.All : options.Faults;
        var possible = new SeededFaults(_reference, allowed);
        var coverage = new FaultCoverage(_reference, possible, allowed);
        var seeds = IsReplay ? 1 : possible.IsEmpty ? 0 : options.Seeds;
        foreach (var seed in Enumerable.Range(options.FirstSeed, seeds).TakeWhile(_ => !IsOutOfTime))
        {
            var faults = IsReplay ? [.. options.Replay.Distinct().Select(possible.Named)] : possible.Of(seed);
            var outcome = await TryAsync(seed, faults).ConfigureAwait(false);
            coverage.AddSeed(faults.Count, outcome);
        }

        if (_unreliable is not null) throw _unreliable;
        if (coverage.IsEmpty) throw Verdict.NoFault(allowed, _reference);
        return coverage.ToReport();
    }

    /// <exception cref="RocketMQChaosException">The run has failed, and no other seed can give a better verdict.</exception>
    private async Task<RunOutcome> TryAsync(int seed, List<PlannedFault> faults)
    {
        var outcome = await RunAsync(new(seed, faults), IsReplay ? "replay" : $"seed {seed}").ConfigureAwait(false);
        if (outcome.Failure is not null)
        {
            // A failure that needs a race makes a poor regression test, and a later seed may show the bug each time.
            var (verdict, isFinal) = await JudgeAsync(seed, outcome).ConfigureAwait(false);
            if (isFinal) throw verdict.Replay.Count == 0 ? _unreliable ?? verdict : verdict;
            _unreliable ??= verdict;
        }

        var fired = outcome.Fired.Where(static one => one.Armed.Effect is not null).Select(static one => one.Planned);
        if (IsReplay && faults.Except(fired).FirstOrDefault() is { } idle)
            throw new RocketMQChaosException($"The fault \"{idle}\" of Replay didn't fire, so the test proves nothing.");
        return outcome;
    }

    /// <param name="label">Names the run in the progress.</param>
    private async Task<RunOutcome> RunAsync(RunPlan plan, string label)
    {
        var (seed, faults, _) = plan;
        var started = Stopwatch.GetTimestamp();
        var server = await RocketMQTestServer.StartAsync(options.Server, options.CancellationToken).ConfigureAwait(false);
        var armed = faults.ConvertAll(static fault => (Planned: fault, Armed: fault.Arm()));
        server.Cluster.Faults.Plan.Add(armed.Select(static one => one.Armed));
        var run = new RunState(server, options, _reference, plan);
        Exception? failure = null;
        try
        {
            await test(new RocketMQChaosRun(run)).ConfigureAwait(false);
            run.Complete(armed.Count(static one => one.Armed.Effect is not null));
        }
        catch (Exception e)
        {
            failure = e;
        }

        try
        {
            await run.DisposeAsync().ConfigureAwait(false);
        }
        catch (AggregateException e) when (failure is not null)
        {
            // The test's own failure matters more.
            options.Progress?.Invoke(e.Message);
        }

        if (failure is not null && (seed is null || options.CancellationToken.IsCancellationRequested))
            ExceptionDispatchInfo.Throw(failure);
        var fired = armed.FindAll(static one => one.Armed.Message is not null);
        var effects = fired.Count(static one => one.Armed.Effect is not null);
        var what = seed is null ? label : $"{label}, {effects} of {faults.Count} faults fired";
        var time = (long)Stopwatch.GetElapsedTime(started).TotalMilliseconds;
        options.Progress?.Invoke($"{what}: {(failure is null ? "passed" : "failed")} in {time} ms");
        return new(fired, failure, run.Repetition.FailingCall);
    }

    /// <returns>The failure, and whether no other seed can give a better one.</returns>
    private async Task<(RocketMQChaosException Verdict, bool IsFinal)> JudgeAsync(int seed, RunOutcome first)
    {
        if (_firstFailure == 0) _firstFailure = Stopwatch.GetTimestamp();
        // The first run may have been the wrong one.
        var bare = first.Fired.Count == 0 ? first : await RunAsync(new(seed, []), $"checking seed {seed}").ConfigureAwait(false);
        if (bare.Failure is not null) return (Verdict.NotRepeatable(seed, bare.Failure), true);
        var smallest = await ShrinkAsync(seed, first, times: 1).ConfigureAwait(false);
        var isComplete = !IsOutOfTime;
        var isReliable = IsReplay || await RepeatAsync(PlanOf(seed, smallest), Repeats).ConfigureAwait(false) is not null;
        // A lucky run may have removed the fault that makes the failure certain.
        if (!isReliable && smallest != first && !IsOutOfTime
            && await RepeatAsync(PlanOf(seed, first), Repeats).ConfigureAwait(false) is not null)
        {
            (smallest, isReliable, isComplete) = (await ShrinkAsync(seed, first, 1 + Repeats).ConfigureAwait(false), true, !IsOutOfTime);
        }

        return (Verdict.Of(seed, first, smallest, isComplete, isReliable), isReliable);
    }

    private static RunPlan PlanOf(int seed, RunOutcome outcome) =>
        new(seed, outcome.Fired.ConvertAll(static one => one.Planned), outcome.FailingCall);

    /// <summary>Leaves out one fault after the other, as long as the test still fails so many times in a row.</summary>
    private async Task<RunOutcome> ShrinkAsync(int seed, RunOutcome smallest, int times)
    {
        for (var next = 0; next < smallest.Fired.Count && smallest.Fired.Count > 1 && !IsOutOfTime;)
        {
            var fewer = PlanOf(seed, smallest);
            fewer.Faults.RemoveAt(next);
            if (await RepeatAsync(fewer, times).ConfigureAwait(false) is { } outcome)
                (smallest, next) = (outcome, outcome.Fired.Count < fewer.Faults.Count ? 0 : next);
            else next++;
        }

        return smallest;
    }

    /// <summary>Returns the last run; null as soon as one passes. A slow test gets fewer runs, but at least one.</summary>
    private async Task<RunOutcome?> RepeatAsync(RunPlan plan, int times)
    {
        while (await RunAsync(plan, $"checking seed {plan.Seed}").ConfigureAwait(false) is { Failure: not null, Fired.Count: > 0 } outcome)
        {
            if (--times == 0 || IsOutOfTime) return outcome;
        }

        return null;
    }
}
