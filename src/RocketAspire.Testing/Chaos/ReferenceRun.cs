using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using RocketAspire.Testing.Injection;

namespace RocketAspire.Testing.Chaos;

/// <summary>What the run without faults has shown. The other runs draw their faults from it and compare their values with it.</summary>
internal sealed class ReferenceRun
{
    /// <summary>In the order of the test's comparisons.</summary>
    public List<JsonNode?> Values { get; } = [];

    /// <summary>For each service, how many consumers an instance had.</summary>
    public List<int> Consumers { get; } = [];

    /// <summary>The messages and the calls, sorted by their names.</summary>
    public List<TrackedMessage> Messages { get; } = [];

    /// <summary>How many members each group had.</summary>
    public Dictionary<string, int> Members { get; } = new(StringComparer.Ordinal);

    /// <summary>The groups whose members never share a message: ordered and broadcasting ones.</summary>
    public HashSet<string> Exclusive { get; } = new(StringComparer.Ordinal);

    public HashSet<string> Ordered { get; } = new(StringComparer.Ordinal);

    /// <summary>In the order of their start.</summary>
    public List<string> ServiceNames { get; } = [];

    /// <summary>The service of each group whose consumers the run has started.</summary>
    public Dictionary<string, string> Services { get; } = new(StringComparer.Ordinal);

    /// <summary>What the groups subscribe to. The tag is null for all messages of the topic.</summary>
    public List<(string Group, string Topic, string? Tag)> Subscriptions { get; } = [];

    public List<(string Group, TrackedMessage Message)> DeadLetters { get; } = [];

    /// <summary>The names of the requests that ended with a status of 500 and above.</summary>
    public ConcurrentDictionary<string, bool> FailedCalls { get; } = new(StringComparer.Ordinal);

    /// <summary>How often the test has called SettleAsync.</summary>
    public int Settles { get; set; }

    public string ServiceOf(string group) => Services.GetValueOrDefault(group) ?? $"group {group}";
}
