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
        await RunAsync(null, []).ConfigureAwait(false);
        var seeded = new SeededFaults(_reference, options.Faults);
        var fired = new SortedDictionary<RocketMQFaults, int>();
        foreach (var seed in seeded.IsEmpty ? [] : Enumerable.Range(options.FirstSeed, options.Seeds))
        {
            var outcome = await RunAsync(seed, seeded.Of(seed)).ConfigureAwait(false);
            if (outcome.Failure is not null) throw await JudgeAsync(seed, outcome).ConfigureAwait(false);
            foreach (var kind in outcome.Fired.Where(static one => one.Armed.Effect is not null).Select(static one => one.Planned.Kind))
                fired[Verdict.MainFamily(kind)] = fired.GetValueOrDefault(Verdict.MainFamily(kind)) + 1;
        }

        return fired.Count > 0 ? new RocketMQChaosReport(options.Seeds, fired) : throw Verdict.NoFault(options.Faults, _reference);
    }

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
                run.Complete();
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
        var smallest = first.Fired.Count > 0 && await RunAsync(seed, []).ConfigureAwait(false) is { Failure: not null } bare ? bare : first;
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
