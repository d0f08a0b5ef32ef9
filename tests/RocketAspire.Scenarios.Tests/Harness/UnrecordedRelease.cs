namespace RocketAspire.Scenarios.Tests.Harness;

/// <summary>Release 5.5.0, which has no column in the table: it must have the results of 5.3.3, except for those listed here.</summary>
/// <remarks>The list follows from the release's features and from single answers of its official jars.</remarks>
internal static class UnrecordedRelease
{
    public const string Name = "5.5.0";

    private const string Recorded = "5.3.3";

    /// <summary>By the scenario's name: the result with a direct connection, and through the proxy where that differs too.</summary>
    private static readonly Dictionary<string, (string Direct, string? ThroughProxy)> Differences = new(StringComparer.Ordinal)
    {
        ["A priority chooses the queue"] = ("queue 2", "queue 2"),
        ["A lite topic stays in one queue"] = ("one queue", "one queue"),
        ["The properties that a message of a batch gains"] = ("UNIQ_KEY WAIT", "UNIQ_KEY WAIT"),
        ["A handler that pops gets higher priorities first"] = ("yes", null),
        ["A receiver gets the lite topics that it subscribes to"] = ("yes", null),
        ["Groups of 120 122 and 123 characters send a message back"] = ("retry 0 26 26, dead letter 0 26 26", null),
        ["A consumer sends to its retry topic as CLIENT INNER PRODUCER"] = ("code 0", null),
    };

    /// <summary>The settings without which this release delivers nothing from Lite topics.</summary>
    public static string[] BrokerSettings { get; } = ["enableLmq=true", "enableMultiDispatch=true"];

    public static IEnumerable<string> ListedScenarios => Differences.Keys;

    /// <summary>The column that has the results for this one; the same for a recorded release.</summary>
    public static string RecordedColumn(string column) => column.Replace(Name, Recorded, StringComparison.Ordinal);

    /// <summary>Null when the result is that of <see cref="RecordedColumn"/>.</summary>
    public static string? Difference(string scenario, string column) =>
        !column.StartsWith(Name, StringComparison.Ordinal) || !Differences.TryGetValue(scenario, out var results) ? null
        : column == Name ? results.Direct
        : results.ThroughProxy;
}
