using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Running;

namespace RocketAspire.Production.Recovery;

/// <summary>A broker that gets a new store from a survivor of its group.</summary>
/// <param name="MayDiffer">Whether the user lets the command set aside a store with messages that the source lacks.</param>
internal sealed record Rebuild(RecordedNode Target, RecordedNode Source, bool MayDiffer);

/// <param name="Targets">The nodes that the user has named, also those that need nothing.</param>
internal sealed record RecoveryPlan(IReadOnlyList<RecordedNode> Targets, IReadOnlyList<Rebuild> Rebuilds, IReadOnlyList<string> Lines)
{
    /// <summary>The brokers that don't answer, and keep their stores.</summary>
    public IReadOnlyList<RecordedNode> Starts { get; init; } = [];

    /// <summary>The running brokers that build their queues from the log again. A group's source comes first.</summary>
    public IReadOnlyList<RecordedNode> QueueRebuilds { get; init; } = [];

    /// <summary>What the nodes have answered before the first change.</summary>
    public IReadOnlyList<RunningNode> Before { get; init; } = [];

    /// <summary>What no survivor has, and what may repeat.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}
