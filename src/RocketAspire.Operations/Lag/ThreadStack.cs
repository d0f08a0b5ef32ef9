namespace RocketAspire.Operations.Lag;

/// <summary>A thread that runs a message handler.</summary>
/// <param name="Name">The name of the thread.</param>
/// <param name="State">Java's state, such as WAITING.</param>
/// <param name="Frames">The methods, the innermost first.</param>
/// <param name="Twins">How many other threads have the same stack.</param>
public sealed record ThreadStack(string Name, string State, IReadOnlyList<string> Frames, int Twins = 0)
{
    /// <summary>Java clients write the name of the thread in the first 40 columns of each line.</summary>
    private const int NameWidth = 40;

    /// <summary>Finds the threads that are inside a message handler; idle ones wait for work in getTask.</summary>
    /// <param name="report">All stacks of a Java client. An empty line ends each of them.</param>
    /// <returns>One thread per different stack, the most frequent stack first.</returns>
    public static IReadOnlyList<ThreadStack> FindHandlers(string? report) =>
        [
            .. (report ?? "")
                .ReplaceLineEndings("\n")
                .Split("\n\n", StringSplitOptions.RemoveEmptyEntries)
                .Select(Parse)
                .OfType<ThreadStack>()
                .Where(static thread =>
                    thread.Name.Contains("Consum", StringComparison.OrdinalIgnoreCase)
                    && thread.Frames.Any(static frame => frame.Contains(".consume", StringComparison.OrdinalIgnoreCase))
                    && !thread.Frames.Any(static frame => frame.Contains(".getTask(", StringComparison.Ordinal))
                )
                .GroupBy(static thread => string.Join('\n', thread.Frames), StringComparer.Ordinal)
                .OrderByDescending(static same => same.Count())
                .Select(static same => same.First() with { Twins = same.Count() - 1 }),
        ];

    private static ThreadStack? Parse(string text)
    {
        var lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var header = lines[0].IndexOf("TID: ", StringComparison.Ordinal);
        var state = lines[0].IndexOf("STATE: ", StringComparison.Ordinal);
        if (header <= 0 || state < header) return null;
        var name = lines[0][..header].TrimEnd();
        // A name that is longer than its columns isn't cut.
        var width = Math.Max(NameWidth, name.Length);
        return new(name, lines[0][(state + 7)..].Trim(), [.. lines.Skip(1).Select(line => line.Length > width ? line[width..] : line)]);
    }
}
