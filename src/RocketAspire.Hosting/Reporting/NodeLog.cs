using System.Text.RegularExpressions;
using Aspire.Hosting.ApplicationModel;

namespace RocketAspire.Hosting.Reporting;

/// <summary>Reads the log of a node that has failed, as far as Aspire has kept it.</summary>
internal static partial class NodeLog
{
    private static readonly TimeSpan QuietLog = TimeSpan.FromMilliseconds(150);

    // On a busy machine even lines that are already written arrive late.
    private static readonly TimeSpan FirstLog = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan LateLog = TimeSpan.FromSeconds(2);

    /// <param name="tellsCause">Whether the node has probably logged why it failed.</param>
    public static async Task<List<LogLine>> ReadAsync(ResourceLoggerService logs, string resourceId, bool tellsCause)
    {
        List<LogLine> lines = [];
        using var quiet = new CancellationTokenSource(FirstLog);
        try
        {
            await foreach (var batch in logs.WatchAsync(resourceId).WithCancellation(quiet.Token).ConfigureAwait(false))
            {
                lines.AddRange(batch.Select(static line => line with { Content = TimeOfAspire().Replace(line.Content, "") }));
                // On a busy machine the control plane hands over the node's own lines long after its first one.
                var lacksCause = tellsCause && !lines.Exists(IsCause);
                quiet.CancelAfter(lacksCause ? LateLog : QuietLog);
            }
        }
        catch (OperationCanceledException)
        {
            // Nothing more comes.
        }

        return lines;
    }

    public static bool IsCause(LogLine line) => line.IsErrorMessage && !IsFarewell(line.Content);

    /// <summary>Whether this is one of the general lines that a JVM prints after the real cause of a failed start.</summary>
    private static bool IsFarewell(string line) =>
        line.StartsWith("Error: Could not create the Java Virtual Machine", StringComparison.Ordinal)
        || line.StartsWith("Error: A fatal exception has occurred", StringComparison.Ordinal);

    /// <summary>The timestamp that Aspire adds to each log line. The nodes print their own.</summary>
    [GeneratedRegex(@"^\d{4}-\d\d-\d\dT[\d:.]+Z ")]
    private static partial Regex TimeOfAspire();
}
