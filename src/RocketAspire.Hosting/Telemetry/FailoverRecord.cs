using System.Collections.Concurrent;
using RocketAspire.Operations.Timelines;

namespace RocketAspire.Hosting.Telemetry;

/// <summary>A broker at the time line's last look.</summary>
/// <param name="LagBytes">Null while it is unknown. A leader has 0, because the dashboard draws a late series from the start.</param>
internal sealed record BrokerSample(string Group, string Node, bool Leads, long? LagBytes);

/// <param name="Kind">The value of the attribute <c>event</c>.</param>
internal sealed record FailoverEntry(NodeEvent Event, string Kind, string Line);

/// <summary>Keeps what the time line has found until the dashboard takes it. One thread writes, and another one reads.</summary>
internal sealed class FailoverRecord
{
    private const int MostEntries = 1000;

    private readonly ConcurrentQueue<FailoverEntry> _entries = [];
    private readonly ConcurrentDictionary<string, long> _elections = new(StringComparer.Ordinal);

    public IReadOnlyList<BrokerSample> Brokers { get; set; } = [];

    /// <summary>The count for each group that elects. The leader with which a cluster becomes ready doesn't count.</summary>
    public IReadOnlyDictionary<string, long> Elections => _elections;

    /// <param name="isAtStart">Whether the time line had seen no leader of the group before.</param>
    public void Add(NodeEvent entry, string line, bool isAtStart)
    {
        var kind = entry.IsLoss ? "loss" : "return";
        if (entry.Text is EventTexts.Leads or EventTexts.LeadsSince)
        {
            kind = isAtStart ? "leader" : "election";
            _elections[entry.Group] = _elections.GetValueOrDefault(entry.Group) + (isAtStart ? 0 : 1);
        }

        _entries.Enqueue(new(entry, entry.Corrects is null ? kind : "correction", line));
        if (_entries.Count > MostEntries) _entries.TryDequeue(out _);
    }

    /// <summary>Removes the oldest entry; null when none waits.</summary>
    public FailoverEntry? Take() => _entries.TryDequeue(out var entry) ? entry : null;
}
