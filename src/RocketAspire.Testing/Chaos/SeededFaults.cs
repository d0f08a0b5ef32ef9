using RocketAspire.Testing.Injection;

namespace RocketAspire.Testing.Chaos;

/// <summary>A fault for the message with this number, in whichever run.</summary>
/// <param name="Group">Null for a fault of a send.</param>
internal sealed record PlannedFault(FaultKind Kind, string Topic, int Number, string? Group)
{
    public MessageFault Arm() => new(Kind, Topic, (message, _) => message.Number == Number, Group);
}

/// <summary>Draws the faults of a seed from the messages of the run without faults.</summary>
internal sealed class SeededFaults
{
    private const int MaxFlows = 3;
    private const int MaxOthers = 2;

    // For each kind that can fire, the flows of messages that can meet it: a topic, or a topic with one group.
    private readonly List<(FaultKind Kind, List<PlannedFault[]> Flows)> _kinds;

    public SeededFaults(ReferenceRun reference, RocketMQFaults allowed) => _kinds =
    [
        .. from kind in Enum.GetValues<FaultKind>()
           where allowed.HasFlag(kind.Family())
           let flows = Flows(reference, kind)
           where flows.Count > 0
           select (kind, flows),
    ];

    public bool IsEmpty => _kinds.Count == 0;

    /// <summary>Consecutive seeds take each kind in turn as their main one, and add up to two faults of any kind.</summary>
    public List<PlannedFault> Of(int seed)
    {
        var state = (ulong)seed;
        var (kind, flows) = _kinds[(int)((seed + _kinds.Count - 1L) % _kinds.Count)];
        // Clients pause after a crash or a refusal, and one such fault shows as much as three.
        var each = kind is FaultKind.Failover or FaultKind.UncertainSend or FaultKind.RefusedSend ? 1
            : kind.Family().HasFlag(RocketMQFaults.InstanceStop) ? 2
            : 3;
        var faults = Some(flows, kind == FaultKind.Failover ? 1 : MaxFlows).SelectMany(flow => Some(flow, each)).ToList();
        var others = _kinds.FindAll(static other => other.Kind != FaultKind.Failover);
        for (var left = others.Count == 0 ? 0 : Next(MaxOthers + 1); left > 0; left--)
            faults.Add(Some(Some(Some(others, 1)[0].Flows, 1)[0], 1)[0]);
        return [.. faults.Distinct()];

        List<T> Some<T>(IReadOnlyList<T> items, int count) => [.. items.OrderBy(_ => Next(int.MaxValue)).Take(count)];

        // SplitMix64, because a seed must mean the same faults in each version of .NET.
        int Next(int below)
        {
            var mixed = state += 0x9E3779B97F4A7C15;
            mixed = (mixed ^ (mixed >> 30)) * 0xBF58476D1CE4E5B9;
            mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EB;
            return (int)((mixed ^ (mixed >> 31)) % (ulong)below);
        }
    }

    private static List<PlannedFault[]> Flows(ReferenceRun reference, FaultKind kind) =>
    [
        .. reference.Messages.OrderBy(static message => message.Number)
            .SelectMany(sent => Receivers(reference, kind, sent), (sent, group) => new PlannedFault(kind, sent.Topic, sent.Number, group))
            .GroupBy(static fault => $"{fault.Topic} {fault.Group}").OrderBy(static flow => flow.Key, StringComparer.Ordinal)
            .Select(static flow => flow.ToArray()),
    ];

    private static IEnumerable<string?> Receivers(ReferenceRun reference, FaultKind kind, TrackedMessage message)
    {
        var family = kind.Family();
        if (family is RocketMQFaults.Redelivery or RocketMQFaults.Reordering) return message.Receivers.Keys;
        if (family is RocketMQFaults.TwoInstances)
            return message.Receivers.Keys.Where(group => reference.Members.GetValueOrDefault(group) != 1);
        if (family is RocketMQFaults.InstanceStop)
            return message.Receivers.Where(static pair => pair.Value).Select(static pair => pair.Key);
        // The run repeats its own sends, so the service would meet nothing.
        if (family is RocketMQFaults.RefusedSend && message.IsFromTest) return [];
        return family.HasFlag(RocketMQFaults.LostTransactionEnd) && !message.IsInTransaction ? [] : [null];
    }
}
