using RocketAspire.TestSupport;

namespace RocketAspire.AppHost.Long.Tests.Survival;

/// <summary>Reads the table "What survives a failure" of docs/durability.md.</summary>
internal static class SurvivalTable
{
    public const string Continues = "continues";
    public const string Pauses = "pauses";
    public const string Waits = "waits";
    public const string Throws = "throws";
    public const string Unacknowledged = "unacknowledged";

    private static readonly string[][] Lines =
    [
        .. File.ReadLines(Path.Combine(Checkout.Root, "docs", "durability.md"))
            .SkipWhile(static line => !line.StartsWith("| failure |", StringComparison.Ordinal))
            .TakeWhile(static line => line.StartsWith('|'))
            .Select(static line => line.Trim('|').Split('|', StringSplitOptions.TrimEntries)),
    ];

    public static IEnumerable<string> Failures => Lines.Skip(2).Select(static cells => cells[0]);

    /// <summary>The outcomes of a row by column. A kind of consumer has two entries, such as "running pop" and "new pop".</summary>
    public static Dictionary<string, string> OutcomesOf(string failure)
    {
        var outcomes = new Dictionary<string, string>();
        // The last column is prose.
        foreach (var (column, cell) in Lines[0].Zip(Lines.Single(cells => cells[0] == failure)).Skip(1).SkipLast(1))
        {
            if (Workload.ConsumerKinds.Contains(column))
            {
                var parts = cell.Split("; new: ");
                outcomes[$"running {column}"] = parts[0].Replace("running: ", "", StringComparison.Ordinal);
                outcomes[$"new {column}"] = parts[^1];
            }
            else
            {
                outcomes[column] = cell;
            }
        }

        return outcomes;
    }
}
