using System.Text.Json;
using System.Text.Json.Serialization;
using RocketAspire.Platform;
using RocketAspire.Protocol.Input;

namespace RocketAspire.Console.Alerts;

public sealed record Delivery
{
    /// <summary>What the target has not received yet, oldest first.</summary>
    public IReadOnlyList<ProblemReport> Pending { get; set; } = [];

    /// <summary>Attempts since the last success.</summary>
    public int Failures { get; set; }

    /// <summary>Why the last attempt failed; null after a success.</summary>
    public string? Problem { get; set; }

    /// <summary>The receivers of a mail that the server refused in the last delivery, with its reasons; null when it took all.</summary>
    public string? Refused { get; set; }

    /// <summary>Not before this time the console sends again.</summary>
    public DateTimeOffset NextAt { get; set; }

    public DateTimeOffset? DeliveredAt { get; set; }
}

/// <summary>Open problems and undelivered notifications. A file keeps them, so that a restart repeats and loses none.</summary>
public sealed record AlertState
{
    private const int MaxBrokersInGroup = 1000;

    /// <summary>By the name of the cluster in this console.</summary>
    public Dictionary<string, ClusterMemory> Clusters { get; set; } = new(StringComparer.Ordinal);

    /// <summary>By the name of the target.</summary>
    public Dictionary<string, Delivery> Deliveries { get; set; } = new(StringComparer.Ordinal);

    public List<AlertMute> Mutes { get; set; } = [];

    /// <param name="path">Null for none.</param>
    /// <param name="problem">Why the file can't be read; else null. The state is empty then, and a damaged file gets a new name.</param>
    public static AlertState Read(string? path, out string? problem)
    {
        problem = null;
        try
        {
            if (path is null || !File.Exists(path)) return new AlertState();
            if (Parse(File.ReadAllBytes(path), out var why) is { } state) return state;
            SystemFiles.Current.Replace(path, path + ".damaged");
            problem = $"{why}; the file is now {path}.damaged, and all mutes have ended";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            problem = e.Message.ReplaceLineEndings(" ");
        }

        return new AlertState();
    }

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, AlertStateJson.Default.AlertState);

    private static AlertState? Parse(byte[] content, out string why)
    {
        why = "a value is missing or wrong";
        try
        {
            var state = JsonSerializer.Deserialize(WrittenText.Decode(content).Text, AlertStateJson.Default.AlertState);
            return IsComplete(state) ? state : null;
        }
        catch (JsonException e)
        {
            why = $"line {e.LineNumber + 1}: {why}";
            return null;
        }
    }

    /// <summary>The serializer accepts null anywhere, and each later check for problems would fail on it.</summary>
    private static bool IsComplete(AlertState? state) =>
        state is { Clusters: not null, Deliveries: not null, Mutes: not null }
        && state.Mutes.TrueForAll(static mute => mute is { Cluster: not null, Subjects: not null })
        && state.Clusters.Values.All(static memory =>
            memory is { Brokers: not null, Names: not null, BehindSince: not null, Problems: not null }
            && memory.Names.Values.All(static names => names?.Contains(null!) is false)
            && memory.Brokers.Values.All(static count => count is >= 0 and <= MaxBrokersInGroup)
            && memory.Letters?.ContainsValue(null!) is not true
            && memory.Problems.TrueForAll(static open => open?.Cluster is not null && IsComplete(open.Problem)))
        && state.Deliveries.Values.All(static delivery =>
            delivery?.Pending?.All(static report => report?.Cluster is not null && IsComplete(report.Problem)) is true);

    private static bool IsComplete(Problem? problem) =>
        problem is { Subject: not null, Text: not null, Values: not null }
        && problem.Node?.Contains(null) is not true
        && problem.Values.All(static value => value is { Name: not null, Value: not null });
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(AlertState))]
internal sealed partial class AlertStateJson : JsonSerializerContext;
