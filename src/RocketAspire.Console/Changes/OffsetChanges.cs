using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Console.Audit;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Text;
using RocketAspire.Operations;

namespace RocketAspire.Console.Changes;

/// <summary>
/// So an undo works after a restart, and for changes of another user. Apache's brokers before 5.2, and the engine when it behaves like 4.9,
/// can't set the offset of one queue while clients are connected. There an undo is refused instead of moving all queues.
/// </summary>
public sealed class OffsetChanges(ClusterActions actions, Preferences texts, AuditLog audit) : ChangeSource(actions, texts)
{
    private const string WasReset = "Offsets reset";
    private const string Skipped = "Backlog skipped";
    private const string Undone = "Change of offsets undone";

    /// <summary>Audit logs of 0.5.0 name all three so.</summary>
    private const string Changed = "Offsets changed";

    /// <summary>Makes the group continue at a store time; null skips the backlog.</summary>
    public PendingChange Reset(string topic, string group, DateTimeOffset? time)
    {
        PreviewedEnds? ends = null;
        return Begin(new(time is null ? Skipped : WasReset, SubjectOf(topic, group)), async call =>
        {
            if (ends is null)
            {
                await Lookup.TopicAsync(call, topic, needsAll: true).ConfigureAwait(false);
                ends = await PreviewedEnds.ReadAsync(call, topic).ConfigureAwait(false);
            }

            var change = await OffsetOps.ResetAsync(call, topic, group, time, ends).ConfigureAwait(false);
            var moves = await change.PreviewAsync().ConfigureAwait(false);
            var effect = time is null
                ? L["The group continues at the end of the topic. Its backlog is never delivered to it."]
                : L["Messages stored at or after this time are delivered again; earlier ones are skipped."];
            return Describe(new(ApplyAsync), $"{SubjectOf(topic, group)}. {effect}", group, moves, time);

            async Task<string?> ApplyAsync()
            {
                var offsets = await change.ApplyAsync().ConfigureAwait(false);
                return Result([.. moves.Select(move => move with { To = offsets.GetValueOrDefault(move.Queue, move.To) })], time);
            }
        });
    }

    /// <summary>The last change of these offsets that has written something and was not undone; else null.</summary>
    public AuditEntry? LastChange(string topic, string group)
    {
        var subject = SubjectOf(topic, group);
        // Pages ask for each group after each poll, so the cheap test comes first.
        var entries = audit.Entries.Where(one => one.Subject == subject || HasRemovedOffsets(one)).Where(Actions.IsOfCluster);
        var undone = 0;
        foreach (var entry in entries)
        {
            if (HasRemovedOffsets(entry)) break;
            if (entry is { Action: Undone, Problem: null }) undone++;
            else if (HasMoved(entry) && undone-- == 0) return entry;
        }

        return null;

        bool HasRemovedOffsets(AuditEntry entry) => entry switch
        {
            { Action: ClusterTopicChanges.Deleted, Problem: null } => entry.Subject == topic,
            { Action: ConsumerGroupChanges.Deleted, Problem: null } => entry.Subject == group,
            _ => false,
        };
    }

    /// <summary>Gives the group the offsets that it had before <see cref="LastChange"/>.</summary>
    public PendingChange Undo(string topic, string group) => Begin(new(Undone, SubjectOf(topic, group)), async call =>
    {
        var last = LastChange(topic, group)
            ?? throw new OperationException(Refusals.WrongValue, SubjectOf(topic, group), L["no change is left to undo"]);
        await Lookup.TopicAsync(call, topic, needsAll: true).ConfigureAwait(false);
        var former = OffsetText.Read(topic, last.Before);
        // The topic may have lost queues since, and a queue its oldest messages.
        var offsets = (await TopicOps.QueuesAsync(call, topic).ConfigureAwait(false)).Where(one => former.ContainsKey(one.Queue))
            .ToDictionary(static one => one.Queue, one => Math.Max(former[one.Queue], one.From));
        if (offsets.Count == 0) throw new OperationException(Refusals.NoOffsets, group);
        var change = await OffsetOps.SetAsync(call, topic, group, offsets, movesClients: true).ConfigureAwait(false);
        var moves = await change.PreviewAsync().ConfigureAwait(false);
        var which = $"{L.Zone.ShowNamed(last.At)} ({L[last.Action]}{(last.Problem is null ? "" : $", {L["failed"]}")})";
        var effect = $"{SubjectOf(topic, group)}. {L["The group returns to its offsets before the change of"]} {which}.";
        return Describe(new(change), effect, group, moves, time: null) with { Basis = $"{last.At:O}" };
    });

    /// <summary>A change that failed while it wrote has its old offsets, because it may have moved some queues.</summary>
    private static bool HasMoved(AuditEntry entry) => entry.Action switch
    {
        _ when string.IsNullOrEmpty(entry.Before) => false,
        WasReset or Skipped => true,
        Changed => entry.Problem is null,
        _ => false,
    };

    private static string SubjectOf(string topic, string group) => $"{topic} → {group}";

    private static string Result(IReadOnlyList<OffsetMove> moves, DateTimeOffset? time)
    {
        var (skipped, repeated) = (moves.Sum(static one => one.Skipped), moves.Sum(static one => one.Repeated));
        var start = time is { } at ? string.Create(CultureInfo.InvariantCulture, $"to {at:u}, ") : "";
        return $"{start}{skipped} skipped, {repeated} repeated; {Offsets(moves, static one => one.To)}";
    }

    private static string Offsets(IEnumerable<OffsetMove> moves, Func<OffsetMove, long> offset) =>
        OffsetText.Write(moves.Select(move => new KeyValuePair<MessageQueue, long>(move.Queue, offset(move))));

    private Proposal Describe(Proposal proposal, string effect, string group, IReadOnlyList<OffsetMove> moves, DateTimeOffset? time)
    {
        var (skipped, repeated) = (moves.Sum(static one => one.Skipped), moves.Sum(static one => one.Repeated));
        List<string> lines = [effect];
        if (skipped > 0) lines.Add(Count(L["Skipped messages:"], new(skipped)));
        if (repeated > 0) lines.Add(Count(L["Messages delivered again:"], new(repeated)));
        if (moves.Count == 0) lines.Add(L["The group has no offsets in this topic yet."]);
        else if (skipped + repeated == 0) lines.Add(L["No queue changes."]);
        else lines.Add(L["Messages are counted before the group's filter, which may let fewer through."]);
        return proposal with
        {
            Before = Offsets(moves, static one => one.From),
            After = Result(moves, time),
            Lines = lines,
            Moves = moves,
            NameToType = group,
            Stake = skipped,
        };
    }
}
