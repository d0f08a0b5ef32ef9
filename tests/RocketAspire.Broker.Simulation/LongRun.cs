using System.Diagnostics;
using RocketAspire.Broker.Simulation.Model;
using RocketAspire.Broker.Simulation.Plans;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Simulation;

internal static class LongRun
{
    private const int EpisodesAtOnce = 6;
    private const string Usage =
        "write --minutes N [--seed N] or --episode N, and optionally --topology Alone|Slave|DLedger and --shrink-seconds N";

    public static async Task<int> RunAsync(string[] args)
    {
        var numbers = new Dictionary<string, int> { ["--shrink-seconds"] = 30, ["--seed"] = Random.Shared.Next(1 << 30) };
        var topologies = Enum.GetValues<Topology>();
        foreach (var pair in args.Chunk(2))
        {
            if (pair is ["--topology", var name] && Enum.TryParse<Topology>(name, ignoreCase: true, out var one))
            {
                topologies = [one];
            }
            else if (pair is ["--minutes" or "--seed" or "--episode" or "--shrink-seconds", var text] && int.TryParse(text, out var number))
            {
                numbers[pair[0]] = number;
            }
            else
            {
                await Console.Error.WriteLineAsync($"'{string.Join(' ', pair)}' can't be used: {Usage}");
                return 2;
            }
        }

        var searchLimit = TimeSpan.FromSeconds(numbers["--shrink-seconds"]);
        return numbers.TryGetValue("--episode", out var episode)
            ? await RepeatAsync(topologies, episode, searchLimit)
            : await RunAsync(topologies, numbers["--seed"], numbers["--minutes"], searchLimit);
    }

    /// <summary>The seed decides the steps but not the order of threads, so a failure may need several attempts.</summary>
    private static async Task<int> RepeatAsync(Topology[] topologies, int seed, TimeSpan searchLimit)
    {
        const int Attempts = 10;
        foreach (var plan in topologies.SelectMany(topology => Enumerable.Repeat(Plan.Of(topology, seed), Attempts)))
        {
            if (await Episode.RunAsync(plan, Eventually.Limit, isDetailed: true) is not { Violation: not null } failure) continue;
            Console.WriteLine(await Report.OfAsync(plan, failure, searchLimit, isDetailed: true));
            return 1;
        }

        Console.WriteLine($"episode {seed} passed {Attempts} times");
        return 0;
    }

    private static async Task<int> RunAsync(Topology[] topologies, int firstSeed, int minutes, TimeSpan searchLimit)
    {
        Console.WriteLine($"{string.Join(", ", topologies)} from seed {firstSeed} for {minutes} min");
        var (running, failures) = (Stopwatch.StartNew(), new List<Rule>());
        var (episodes, steps, deliveries, toldMinutes) = (0, 0L, 0L, 0);
        var plans = Enumerable.Range(firstSeed, int.MaxValue - firstSeed)
            .TakeWhile(_ => running.Elapsed.TotalMinutes < minutes)
            .Select(seed => Plan.Of(topologies[seed % topologies.Length], seed));
        // An episode mostly waits for its nodes.
        await Parallel.ForEachAsync(plans, new ParallelOptions { MaxDegreeOfParallelism = EpisodesAtOnce }, async (plan, _) =>
        {
            var outcome = await Episode.RunAsync(plan, Eventually.Limit);
            if (outcome.Violation is not null) Console.WriteLine(await Report.OfAsync(plan, outcome, searchLimit));
            lock (failures)
            {
                (episodes, steps, deliveries) = (episodes + 1, steps + outcome.Steps, deliveries + outcome.Deliveries);
                if (outcome.Violation is { } violation) failures.Add(violation.Rule);
                if ((int)running.Elapsed.TotalMinutes == toldMinutes) return;
                toldMinutes = (int)running.Elapsed.TotalMinutes;
                Console.WriteLine($"{toldMinutes} min: {Totals()}");
            }
        });
        Console.WriteLine($"in all: {Totals()}");
        foreach (var (rule, count) in failures.CountBy(static rule => rule)) Console.WriteLine($"{rule}: {count}");
        return failures.Count == 0 ? 0 : 1;

        string Totals() => $"{episodes:N0} episodes, {steps:N0} steps, {deliveries:N0} deliveries, {failures.Count} failed";
    }
}
