using RocketAspire.Console.Audit;
using RocketAspire.Console.Cluster;
using RocketAspire.Operations;

namespace RocketAspire.Console.Offsets;

/// <summary>Moves consumer groups, and records the old offsets in the audit log, from which an undo reads them.</summary>
/// <remarks>
/// So an undo works after a restart, and for changes of another user. Apache's brokers before 5.2, and the engine when it behaves like 4.9,
/// can't set the offset of one queue while clients are connected. There an undo is refused instead of moving all queues.
/// </remarks>
public sealed class OffsetActions(ClusterActions actions, ClusterGateway gateway, AuditLog audit)
{
    private const string Moved = "Offsets changed";

    /// <summary>Returns the effect of <see cref="ResetAsync"/> on each queue; empty when the group has no offsets in the topic.</summary>
    public async Task<IReadOnlyList<OffsetMove>> PreviewAsync(string topic, string group, DateTimeOffset? time) =>
        await (await OffsetOps.ResetAsync(gateway.Context, topic, group, time).ConfigureAwait(false))
            .PreviewAsync().ConfigureAwait(false);

    /// <summary>Makes the group continue at a store time; null skips the backlog.</summary>
    public async Task ResetAsync(string topic, string group, DateTimeOffset? time)
    {
        actions.DemandPermission();
        await Lookup.ClusterAsync(gateway.Context, isNeeded: true).ConfigureAwait(false);
        var before = await OffsetOps.BacklogAsync(gateway.Context, group, topic).ConfigureAwait(false);
        await actions.ApplyAsync(
            new Change(Moved, SubjectOf(topic, group), WriteOld(before)),
            () => OffsetOps.ResetAsync(gateway.Context, topic, group, time),
            OffsetText.Write).ConfigureAwait(false);
    }

    /// <summary>The last change of these offsets that can be undone; else null.</summary>
    public AuditEntry? LastChange(string topic, string group)
    {
        var (subject, cluster) = (SubjectOf(topic, group), actions.ClusterName);
        var last = audit.Last(entry => entry.Action == Moved && entry.Subject == subject && entry.Cluster == cluster);
        return last is { Before.Length: > 0 } ? last : null;
    }

    /// <summary>Returns the effect of <see cref="UndoAsync"/> on each queue.</summary>
    public async Task<IReadOnlyList<OffsetMove>> PreviewUndoAsync(string topic, string group, AuditEntry change) =>
        await (await PlanUndoAsync(topic, group, change).ConfigureAwait(false)).PreviewAsync().ConfigureAwait(false);

    /// <summary>Gives the group the offsets that it had before a change.</summary>
    public async Task UndoAsync(string topic, string group, AuditEntry change)
    {
        actions.DemandPermission();
        var undo = await PlanUndoAsync(topic, group, change).ConfigureAwait(false);
        var moves = await undo.PreviewAsync().ConfigureAwait(false);
        var to = OffsetText.Write(moves.Select(static move => KeyValuePair.Create(move.Queue, move.To)));
        await actions.ChangeAllAsync(new Change(Moved, SubjectOf(topic, group), WriteOld(moves), to), undo.ApplyAsync)
            .ConfigureAwait(false);
    }

    private static string SubjectOf(string topic, string group) => $"{topic} → {group}";

    private static string WriteOld(IEnumerable<OffsetMove> moves) =>
        OffsetText.Write(moves.Select(static move => KeyValuePair.Create(move.Queue, move.From)));

    /// <summary>Leaves out the queues that the topic has lost since the change.</summary>
    private async Task<PlannedChange<IReadOnlyList<OffsetMove>>> PlanUndoAsync(string topic, string group, AuditEntry change)
    {
        var queues = await OffsetOps.BacklogAsync(gateway.Context, group, topic).ConfigureAwait(false);
        var former = OffsetText.Read(topic, change.Before).IntersectBy(queues.Select(static one => one.Queue), static one => one.Key);
        return await OffsetOps.SetAsync(gateway.Context, topic, group, former.ToDictionary(), movesClients: true).ConfigureAwait(false);
    }
}
