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

    public List<TrackedMessage> Messages { get; } = [];

    /// <summary>How many members each group had.</summary>
    public Dictionary<string, int> Members { get; } = new(StringComparer.Ordinal);
}
