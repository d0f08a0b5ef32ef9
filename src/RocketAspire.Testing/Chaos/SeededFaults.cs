using RocketAspire.Testing.Injection;

namespace RocketAspire.Testing.Chaos;

/// <summary>A fault for the message or the call that has the same name as this one of the run without faults.</summary>
/// <param name="Number">The place of the message among those of its type, in the order of their names.</param>
/// <param name="Group">Null for a fault of a send or a call.</param>
/// <param name="Point">The commit or the mark at which an instance crashes or a commit fails.</param>
/// <param name="Service">The sender or the receiver that meets the fault.</param>
internal sealed record PlannedFault(FaultKind Kind, TrackedMessage Known, int Number, string? Group, string? Point, string Service)
{
    public MessageFault Arm() => new(Kind, Known.Topic, (message, _) => message.Name == Known.Name, Group, Point);

    /// <summary>Users keep this text in <see cref="RocketMQChaosOptions.Replay"/>, so it must not change.</summary>
    public override string ToString() =>
        $"{Kind} of {Known.Type} #{Number}{(Known.IsCall ? $" in {Service}" : Group is null ? "" : $" in group {Group}")}"
        + (Point is null ? "" : $" at {Point}");
}

/// <summary>Draws the faults of a seed from the messages of the run without faults.</summary>
internal sealed class SeededFaults
{
    private const int MaxFlows = 3;
    private const int MaxOthers = 2;

    // More failures in a row would use up the retries of a correct service.
    private const int MaxFailedCommits = 2;

    // For each kind that can fire, the flows that can meet it: the messages of one type, for one group and at one crash point.
    private readonly List<(FaultKind Kind, List<PlannedFault[]> Flows)> _kinds = [];

    /// <remarks>
    /// Only an inbox or a version can tell a late duplicate from a new message. So ordered groups get one only if the test asks for it.
    /// </remarks>
    public SeededFaults(ReferenceRun reference, RocketMQFaults allowed)
    {
        var sparesOrder = allowed != RocketMQFaults.LateDuplicate;
        foreach (var kind in Enum.GetValues<FaultKind>().Where(kind => allowed.HasFlag(kind.Family())))
        {
            var flows = Flows(reference, kind).ToLookup(flow => sparesOrder && kind == FaultKind.LateDuplicate
                && flow.Any(fault => reference.Ordered.Overlaps(fault.Known.Receivers.Keys)));
            Spared.AddRange(flows[true].SelectMany(static flow => flow));
            if (flows.Contains(false)) _kinds.Add((kind, [.. flows[false]]));
        }
    }

    /// <summary>The faults that no seed draws because of an ordered group.</summary>
    public List<PlannedFault> Spared { get; } = [];

    public bool IsEmpty => _kinds.Count == 0;

    public IEnumerable<PlannedFault> All => _kinds.SelectMany(static kind => kind.Flows).SelectMany(static flow => flow);

    /// <summary>Finds the fault with this text of Replay.</summary>
    public PlannedFault Named(string text)
    {
        var possible = All.Concat(Spared);
        return possible.FirstOrDefault(fault => fault.ToString() == text) ?? throw Verdict.UnknownFault(text, possible);
    }

    /// <summary>Consecutive seeds take each kind in turn as their main one, and add up to two faults of any kind.</summary>
    public List<PlannedFault> Of(int seed)
    {
        var state = (ulong)seed;
        var (kind, flows) = _kinds[(int)((seed + _kinds.Count - 1L) % _kinds.Count)];
        if (kind == FaultKind.FailedCommit) return OneOfEachFlow(Some([.. flows.SelectMany(static flow => flow)], int.MaxValue));
        var faults = Some(flows, MostFlows(kind)).SelectMany(flow => Some(flow, FaultsPerFlow(kind, flows.Count))).ToList();
        var others = _kinds.FindAll(static other => other.Kind != FaultKind.Failover);
        for (var left = others.Count == 0 ? 0 : Next(MaxOthers + 1); left > 0; left--)
        {
            var flow = One(One(others).Flows);
            faults.Add(One(flow));
        }

        return [.. faults.Distinct()];

        T One<T>(IReadOnlyList<T> items) => items[Next(items.Count)];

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

    private static int MostFlows(FaultKind kind) => kind switch
    {
        FaultKind.Failover => 1,
        FaultKind.RefusedSend or FaultKind.UnacknowledgedSend => 4 * MaxFlows,
        _ when kind.IsCrashPoint() => 2 * MaxFlows,
        _ => MaxFlows,
    };

    /// <summary>Clients pause after a crash or a refusal, and one such fault shows as much as three.</summary>
    private static int FaultsPerFlow(FaultKind kind, int flows) => kind switch
    {
        FaultKind.Failover or FaultKind.UncertainSend or FaultKind.RefusedSend or FaultKind.UnacknowledgedSend => 1,
        _ when kind.IsCrashPoint() && flows > 1 => 1,
        _ when kind.CrashesInstance() => 2,
        _ => 3,
    };

    /// <summary>Few runs fail commits, so each of them reaches all commits, with different messages where it can.</summary>
    private static List<PlannedFault> OneOfEachFlow(List<PlannedFault> shuffled)
    {
        List<PlannedFault> chosen = [];
        foreach (var flow in shuffled.GroupBy(FlowOf))
        {
            var fault = flow.MinBy(Earlier)!;
            if (Earlier(fault) < MaxFailedCommits) chosen.Add(fault);
        }

        return chosen;

        int Earlier(PlannedFault fault) => chosen.Count(other => (other.Known, other.Group) == (fault.Known, fault.Group));
    }

    private static string FlowOf(PlannedFault fault) =>
        $"{fault.Known.ReportedType} {fault.Group} {fault.Point} {(fault.Known.IsCall ? fault.Service : "")}";

    private static List<PlannedFault[]> Flows(ReferenceRun reference, FaultKind kind) =>
    [
        // The name of a call begins with its service.
        .. reference.Messages.GroupBy(static one => (one.Type, one.IsCall ? one.Name.Split('>')[0] : ""))
            .SelectMany(type => type.SelectMany((message, index) => Candidates(reference, kind, message, index + 1)))
            .GroupBy(FlowOf)
            .OrderBy(static flow => flow.Key, StringComparer.Ordinal).Select(static flow => flow.ToArray()),
    ];

    private static IEnumerable<PlannedFault> Candidates(ReferenceRun reference, FaultKind kind, TrackedMessage message, int number) =>
        kind.IsCrashPoint() || kind == FaultKind.FailedCommit
            ? message.Spots.Where(spot => spot.Key.Kind == kind)
                .Select(spot => new PlannedFault(kind, message, number, spot.Key.Receiver, spot.Key.Point, spot.Value))
            : Receivers(reference, kind, message).Select(group => new PlannedFault(
                kind, message, number, group, null,
                group is not null ? reference.ServiceOf(group) : message.Sender ?? (message.IsFromTest ? "the test" : "another client")));

    private static IEnumerable<string?> Receivers(ReferenceRun reference, FaultKind kind, TrackedMessage message)
    {
        var family = kind.Family();
        if (!message.IsSent) return [];
        if (family is RocketMQFaults.Redelivery or RocketMQFaults.Reordering) return message.Receivers.Keys;
        if (family is RocketMQFaults.TwoInstances)
        {
            return message.Receivers.Keys
                .Where(group => reference.Members.GetValueOrDefault(group) != 1 && !reference.Exclusive.Contains(group));
        }

        if (family is RocketMQFaults.InstanceStop)
            return message.Receivers.Where(static pair => pair.Value).Select(static pair => pair.Key);
        // The run repeats its own sends, so the service would meet nothing.
        if (family is RocketMQFaults.RefusedSend or RocketMQFaults.UnacknowledgedSend && message.IsFromTest) return [];
        if (family is RocketMQFaults.UnacknowledgedSend && message.NeedsNoAcknowledgement) return [];
        if (family is RocketMQFaults.LateDuplicate && (message.IsInTransaction || message.Receivers.IsEmpty)) return [];
        return family.HasFlag(RocketMQFaults.LostTransactionEnd) && !message.IsInTransaction ? [] : [null];
    }
}
