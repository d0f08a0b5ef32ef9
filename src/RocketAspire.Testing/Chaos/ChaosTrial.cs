using System.Diagnostics;
using System.Runtime.ExceptionServices;
using RocketAspire.Testing.Injection;

namespace RocketAspire.Testing.Chaos;

/// <summary>How one run ended.</summary>
/// <param name="Fired">The faults that found their message. One that is cut short can disturb a run too.</param>
/// <param name="Failure">Null when the test passed.</param>
internal sealed record RunOutcome(List<(PlannedFault Planned, MessageFault Armed)> Fired, Exception? Failure);

/// <summary>Runs one test without faults and with each seed, and reduces the faults of the first seed that fails.</summary>
internal sealed class ChaosTrial(RocketMQChaosOptions options, Func<RocketMQChaosRun, Task> test)
{
    private static readonly TimeSpan ShrinkingTime = TimeSpan.FromMinutes(2);

    /// <summary>A set of faults counts as reliable when it fails so many more times in a row.</summary>
    private const int Repeats = 4;

    private readonly ReferenceRun _reference = new();
    private long _firstFailure;

    private bool IsOutOfTime => _firstFailure != 0 && Stopwatch.GetElapsedTime(_firstFailure) > ShrinkingTime;

    public async Task<RocketMQChaosReport> RunAsync()
    {
        CommitWatch.Start();
        await RunAsync(null, [], "without faults").ConfigureAwait(false);
        var isReplay = options.Replay.Count > 0;
        // A complement such as ~InstanceStop means the faults that its author knew.
        var allowed = isReplay ? RocketMQFaults.Default
            : (options.Faults & ~RocketMQFaults.Default) != 0 ? options.Faults & RocketMQFaults.All
            : options.Faults;
        var seeded = new SeededFaults(_reference, allowed, sparesOrder: !isReplay && allowed == RocketMQFaults.Default);
        var coverage = new FaultCoverage(_reference, seeded, allowed);
        RocketMQChaosException? unreliable = null;
        foreach (var seed in Enumerable.Range(options.FirstSeed, isReplay ? 1 : seeded.IsEmpty ? 0 : options.Seeds)
            .TakeWhile(_ => !IsOutOfTime))
        {
            var faults = isReplay ? Find(seeded) : seeded.Of(seed);
            var outcome = await RunAsync(seed, faults, isReplay ? "replay" : $"seed {seed}").ConfigureAwait(false);
            if (outcome.Failure is not null)
            {
                // A failure that needs a race makes a poor regression test, and a later seed may show the bug each time.
                var (verdict, isFinal) = await JudgeAsync(seed, outcome, isReplay).ConfigureAwait(false);
                if (isFinal) throw verdict.Replay.Count == 0 ? unreliable ?? verdict : verdict;
                unreliable ??= verdict;
            }

            var fired = outcome.Fired.Where(static one => one.Armed.Effect is not null).Select(static one => one.Planned);
            if (isReplay && faults.Except(fired).FirstOrDefault() is { } idle)
                throw new RocketMQChaosException($"The fault \"{idle}\" of Replay didn't fire, so the test proves nothing.");
            coverage.Add(faults.Count, outcome);
        }

        return unreliable is not null ? throw unreliable
            : coverage.IsEmpty ? throw Verdict.NoFault(allowed, _reference)
            : coverage.ToReport();
    }

    private List<PlannedFault> Find(SeededFaults seeded) =>
    [
        .. options.Replay.Distinct().Select(text => seeded.All.FirstOrDefault(fault => fault.ToString() == text)
            ?? throw Verdict.UnknownFault(text, seeded.All)),
    ];

    /// <param name="seed">Null for the first run, whose failure is thrown.</param>
    /// <param name="label">Names the run in the progress.</param>
    private async Task<RunOutcome> RunAsync(int? seed, List<PlannedFault> faults, string label)
    {
        var started = Stopwatch.GetTimestamp();
        var server = await RocketMQTestServer.StartAsync(options.Server, options.CancellationToken).ConfigureAwait(false);
        var armed = faults.ConvertAll(static fault => (Planned: fault, Armed: fault.Arm()));
        server.Cluster.Faults.Plan.Add(armed.Select(static one => one.Armed));
        var run = new RunState(server, options, _reference, seed);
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
        return new(fired, failure);
    }

    /// <returns>The failure, and whether no other seed can give a better one.</returns>
    private async Task<(RocketMQChaosException Verdict, bool IsFinal)> JudgeAsync(int seed, RunOutcome first, bool isReplay)
    {
        if (_firstFailure == 0) _firstFailure = Stopwatch.GetTimestamp();
        // The first run may have been the wrong one.
        var bare = first.Fired.Count == 0 ? first : await RunAsync(seed, [], $"checking seed {seed}").ConfigureAwait(false);
        if (bare.Failure is not null) return (Verdict.NotRepeatable(seed, bare.Failure), true);
        var smallest = await ShrinkAsync(seed, first, times: 1).ConfigureAwait(false);
        var isComplete = !IsOutOfTime;
        var isReliable = isReplay || await RepeatAsync(seed, PlannedOf(smallest), Repeats).ConfigureAwait(false) is not null;
        // A lucky run may have removed the fault that makes the failure certain.
        if (!isReliable && smallest != first && !IsOutOfTime
            && await RepeatAsync(seed, PlannedOf(first), Repeats).ConfigureAwait(false) is not null)
        {
            (smallest, isReliable, isComplete) = (await ShrinkAsync(seed, first, 1 + Repeats).ConfigureAwait(false), true, !IsOutOfTime);
        }

        return (Verdict.Of(seed, first, smallest, isComplete, isReliable), isReliable);
    }

    private static List<PlannedFault> PlannedOf(RunOutcome outcome) => outcome.Fired.ConvertAll(static one => one.Planned);

    /// <summary>Leaves out one fault after the other, as long as the test still fails so many times in a row.</summary>
    private async Task<RunOutcome> ShrinkAsync(int seed, RunOutcome smallest, int times)
    {
        for (var next = 0; next < smallest.Fired.Count && smallest.Fired.Count > 1 && !IsOutOfTime;)
        {
            var fewer = PlannedOf(smallest);
            fewer.RemoveAt(next);
            if (await RepeatAsync(seed, fewer, times).ConfigureAwait(false) is { } outcome)
                (smallest, next) = (outcome, outcome.Fired.Count < fewer.Count ? 0 : next);
            else next++;
        }

        return smallest;
    }

    /// <summary>Returns the last run; null as soon as one passes. A slow test gets fewer runs, but at least one.</summary>
    private async Task<RunOutcome?> RepeatAsync(int seed, List<PlannedFault> faults, int times)
    {
        while (await RunAsync(seed, faults, $"checking seed {seed}")
            .ConfigureAwait(false) is { Failure: not null, Fired.Count: > 0 } outcome)
        {
            if (--times == 0 || IsOutOfTime) return outcome;
        }

        return null;
    }
}
