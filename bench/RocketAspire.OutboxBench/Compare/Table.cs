namespace RocketAspire.OutboxBench.Compare;

/// <summary>Prints the results in Markdown. A ratio divides a figure by Wolverine's best one in the same setup.</summary>
internal static class Table
{
    public static void Print(IEnumerable<Result> results)
    {
        Console.WriteLine("| setup | service | orders per second | ratio | median | ratio | p99 | ratio |");
        Console.WriteLine("|---|---|---|---|---|---|---|---|");
        foreach (var setup in results.GroupBy(static result => result.Setup))
        {
            var rivals = setup.Where(static result => result.IsWolverine).ToList();
            var bestRate = rivals.Max(static rival => rival.Rate);
            var bestMedianMs = rivals.Min(static rival => rival.MedianMs);
            var bestP99Ms = rivals.Min(static rival => rival.P99Ms);
            foreach (var result in setup)
            {
                var rate = $"{result.Rate:N0} | {result.Rate / bestRate:0.00}";
                var latency = $"{Cells(result.MedianMs, bestMedianMs)} | {Cells(result.P99Ms, bestP99Ms)}";
                Console.WriteLine($"| {result.SetupTitle} | {result.Title} | {rate} | {latency} |");
            }
        }
    }

    private static string Cells(double ms, double bestMs) => $"{ms:0.0} ms | {ms / bestMs:0.00}";
}
