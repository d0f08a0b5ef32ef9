using System.Collections.Concurrent;

namespace RocketAspire.Broker.Simulation.Groups;

internal static class GroupRun
{
    /// <summary>An episode mostly waits.</summary>
    public const int EpisodesAtOnce = 20;

    private const string Usage = "write --group-seeds N [--seed FIRST] [--at-once N], or --group-episode SEED";

    public static async Task<IReadOnlyList<GroupOutcome>> RunAsync(IEnumerable<int> seeds, int atOnce, Action<GroupOutcome> ended)
    {
        var outcomes = new ConcurrentBag<GroupOutcome>();
        await Parallel.ForEachAsync(seeds, new ParallelOptions { MaxDegreeOfParallelism = atOnce }, async (seed, _) =>
        {
            var outcome = await GroupEpisode.RunAsync(GroupPlan.Of(seed));
            outcomes.Add(outcome);
            ended(outcome);
        });
        return [.. outcomes.OrderBy(static outcome => outcome.Plan.Seed)];
    }

    public static async Task<int> RunAsync(string[] args)
    {
        var numbers = new Dictionary<string, int> { ["--seed"] = 1, ["--at-once"] = EpisodesAtOnce };
        foreach (var pair in args.Chunk(2))
        {
            var isKnown = pair[0] is "--group-seeds" or "--group-episode" or "--seed" or "--at-once";
            if (!isKnown || !int.TryParse(pair.ElementAtOrDefault(1), out var number) || number < 1)
            {
                await Console.Error.WriteLineAsync($"'{string.Join(' ', pair)}' can't be used: {Usage}");
                return 2;
            }

            numbers[pair[0]] = number;
        }

        if (numbers.TryGetValue("--group-episode", out var seed))
        {
            var outcome = await GroupEpisode.RunAsync(GroupPlan.Of(seed));
            Console.WriteLine(outcome.Report);
            return outcome.HasFailed ? 1 : 0;
        }

        var seeds = Enumerable.Range(numbers["--seed"], numbers["--group-seeds"]);
        var outcomes = await RunAsync(seeds, numbers["--at-once"], Print);
        Console.WriteLine(TotalsOf(outcomes));
        return outcomes.Any(static outcome => outcome.HasFailed) ? 1 : 0;
    }

    private static void Print(GroupOutcome outcome) => Console.WriteLine(outcome.HasFailed ? outcome.Report : outcome.Summary);

    private static string TotalsOf(IReadOnlyList<GroupOutcome> outcomes)
    {
        var failed = outcomes.Where(static outcome => outcome.HasFailed).Select(static outcome => outcome.Plan.Seed).ToList();
        return $"in all: {outcomes.Count} episodes of {outcomes.Average(static outcome => outcome.Duration.TotalSeconds):0} s on average, "
            + $"{outcomes.Count(static outcome => outcome.HasLostTail)} lost a tail, "
            + $"{outcomes.Count(static outcome => outcome.Counts.ExcusedBeyondEnd > 0)} were excused by an offset beyond the end, "
            + $"{outcomes.Count(static outcome => outcome.Counts.ExcusedNoOffsets > 0)} by a start without offsets, "
            + $"{failed.Count} failed {string.Join(' ', failed)}";
    }
}
