using System.Diagnostics;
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

    private readonly ReferenceRun _reference = new();

    public async Task<RocketMQChaosReport> RunAsync()
    {
        CommitWatch.Start();
        await RunAsync(null, []).ConfigureAwait(false);
        var isReplay = options.Replay.Count > 0;
        var allowed = isReplay ? RocketMQFaults.Default : options.Faults;
        var seeded = new SeededFaults(_reference, allowed);
        var coverage = new FaultCoverage(_reference, seeded, allowed);
        foreach (var seed in Enumerable.Range(options.FirstSeed, isReplay ? 1 : seeded.IsEmpty ? 0 : options.Seeds))
        {
            var faults = isReplay ? Find(seeded) : seeded.Of(seed);
            var outcome = await RunAsync(seed, faults).ConfigureAwait(false);
            if (outcome.Failure is not null) throw await JudgeAsync(seed, outcome).ConfigureAwait(false);
            var fired = outcome.Fired.Where(static one => one.Armed.Effect is not null).Select(static one => one.Planned);
            if (isReplay && faults.Except(fired).FirstOrDefault() is { } idle)
                throw new RocketMQChaosException($"The fault \"{idle}\" of Replay didn't fire, so the test proves nothing.");
            coverage.Add(faults.Count, outcome);
        }

        return coverage.IsEmpty ? throw Verdict.NoFault(options.Faults, _reference) : coverage.ToReport();
    }

    private List<PlannedFault> Find(SeededFaults seeded) =>
    [
        .. options.Replay.Distinct().Select(text => seeded.All.FirstOrDefault(fault => fault.ToString() == text)
            ?? throw Verdict.UnknownFault(text, seeded.All)),
    ];

    /// <param name="seed">Null for the first run, whose failure is thrown.</param>
    private async Task<RunOutcome> RunAsync(int? seed, List<PlannedFault> faults)
    {
        var started = Stopwatch.GetTimestamp();
        var server = await RocketMQTestServer.StartAsync(options.Server, options.CancellationToken).ConfigureAwait(false);
        var armed = faults.ConvertAll(static fault => (Planned: fault, Armed: fault.Arm()));
        server.Cluster.Faults.Plan.Add(armed.Select(static one => one.Armed));
        var run = new RunState(server, options, _reference, seed);
        Exception? failure = null;
        await using (run.ConfigureAwait(false))
        {
            try
            {
                await test(new RocketMQChaosRun(run)).ConfigureAwait(false);
                run.Complete(armed.Count(static one => one.Armed.Effect is not null));
            }
            catch (Exception e) when (seed is not null && !options.CancellationToken.IsCancellationRequested)
            {
                failure = e;
            }
        }

        var fired = armed.FindAll(static one => one.Armed.Message is not null);
        var effects = fired.Count(static one => one.Armed.Effect is not null);
        var what = seed is null ? "without faults" : $"seed {seed}, {effects} of {faults.Count} faults fired";
        var time = (long)Stopwatch.GetElapsedTime(started).TotalMilliseconds;
        options.Progress?.Invoke($"{what}: {(failure is null ? "passed" : "failed")} in {time} ms");
        return new(fired, failure);
    }

    /// <summary>Leaves out one fault after the other, as long as the test still fails.</summary>
    private async Task<RocketMQChaosException> JudgeAsync(int seed, RunOutcome first)
    {
        var started = Stopwatch.GetTimestamp();
        // The first run may have been the wrong one.
        var bare = first.Fired.Count == 0 ? first : await RunAsync(seed, []).ConfigureAwait(false);
        if (bare.Failure is not null) return Verdict.NotRepeatable(seed, bare.Failure);
        var smallest = first;
        for (var next = 0; next < smallest.Fired.Count && smallest.Fired.Count > 1;)
        {
            if (Stopwatch.GetElapsedTime(started) > ShrinkingTime) return Verdict.Of(seed, first, smallest, isComplete: false);
            var fewer = smallest.Fired.Where((_, index) => index != next).Select(static one => one.Planned).ToList();
            if (await RunAsync(seed, fewer).ConfigureAwait(false) is { Failure: not null, Fired.Count: > 0 } outcome)
                (smallest, next) = (outcome, outcome.Fired.Count < fewer.Count ? 0 : next);
            else next++;
        }

        return Verdict.Of(seed, first, smallest, isComplete: true);
    }
}
