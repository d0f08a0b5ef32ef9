using RocketAspire.Client;

namespace RocketAspire.Broker.Simulation.Groups;

/// <summary>Compares what the members have received with the final log.</summary>
internal sealed class GroupVerdict(GroupPlan plan, IReadOnlyList<Member> members, IReadOnlyList<Placed> log, UnknownPositions unknown)
{
    /// <summary>A queue's old and new owner can both receive the messages that are under way.</summary>
    private const int RepeatsPerHandover = 5;

    /// <summary>A member stores its progress every 5 s, and the broker saves it after its own interval.</summary>
    private readonly TimeSpan _unsavedTime = TimeSpan.FromSeconds(5) + TimeSpan.FromMilliseconds(plan.OffsetFlushMs);

    private bool IsBroadcast => plan.Mode == GroupMode.Broadcast;

    /// <summary>The law: each acknowledged message in the final log that was sent after the group first joined reaches the group.</summary>
    public IReadOnlyList<string> Skips() =>
    [
        .. from audience in Audiences()
           from queue in audience.Missing.Where(message => !IsExcused(message)).GroupBy(static message => message.Entry.Queue)
           select Describe(audience.Name, queue.Key, [.. queue]),
    ];

    /// <summary>
    /// The bound of repeats where no tail was lost. A member that takes a queue from the stored offset also repeats the progress that an
    /// outage kept from being saved. Without a slave, even a single member does so, because the queue leaves the route.
    /// </summary>
    public IReadOnlyList<string> Surplus(Ledger ledger, IReadOnlyList<TimeSpan> outagesAt)
    {
        var changes = members.Count - 1 + members.Count(static member => !member.IsRunning);
        var queues = plan.Brokers.SelectMany(GroupCluster.QueuesOf).Count();
        var allowed = (changes + outagesAt.Count) * queues * RepeatsPerHandover;
        var readsStoredOffsets = !IsBroadcast && (changes > 0 || !plan.HasSlaves);
        if (readsStoredOffsets) allowed += outagesAt.Sum(at => ledger.Entries.Count(entry => MayBeUnsaved(entry, at))) / plan.Brokers.Count;
        var repeats = CountRepeats();
        return repeats > allowed ? [$"no tail was lost, but {repeats} deliveries were repeats; at most {allowed} may be"] : [];
    }

    public GroupCounts Count()
    {
        var missing = IsBroadcast ? [] : Audiences().Single().Missing;
        var kept = log.Select(static message => message.Entry.Number).ToHashSet();
        var received = members.SelectMany(NumbersOf).Distinct();
        return new GroupCounts(
            Owed: Audiences().Sum(static audience => audience.Owed),
            ReceivedAndLost: received.Count(number => !kept.Contains(number)),
            Repeats: CountRepeats(),
            ExcusedBeyondEnd: missing.Count(unknown.IsBeforeOffsetBeyondEnd),
            ExcusedNoOffsets: missing.Count(unknown.IsBeforeStartWithoutOffsets));
    }

    private static IEnumerable<int> NumbersOf(Member member) => member.Received.Select(static message => message.Entry.Number);

    private static string Describe(string audience, MessageQueue queue, List<Placed> missing)
    {
        var offsets = missing.Select(static message => message.Offset).Order().ToList();
        var listed = offsets.Count > 8 ? $"{string.Join(' ', offsets.Take(6))} … {offsets[^1]}" : string.Join(' ', offsets);
        var times = missing.Select(static message => message.Entry.SentAt.TotalSeconds).ToList();
        return $"{audience} never received {missing.Count} of {queue}, sent from {times.Min():0.000} s to {times.Max():0.000} s: {listed}";
    }

    private bool IsExcused(Placed message) =>
        !IsBroadcast && (unknown.IsBeforeOffsetBeyondEnd(message) || unknown.IsBeforeStartWithoutOffsets(message));

    private bool MayBeUnsaved(Entry entry, TimeSpan at) => entry.IsSelected && entry.SentAt < at && entry.SentAt > at - _unsavedTime;

    private int CountRepeats()
    {
        var deliveries = members.Sum(static member => member.Received.Count);
        var firstOnes = IsBroadcast
            ? members.Sum(static member => NumbersOf(member).Distinct().Count())
            : members.SelectMany(NumbersOf).Distinct().Count();
        return deliveries - firstOnes;
    }

    /// <summary>Those who are owed messages: the group as a whole, or each broadcasting member that still runs.</summary>
    private IEnumerable<Audience> Audiences() => IsBroadcast
        ? members.Where(static member => member.IsRunning).Select(member => AudienceOf(member.Name, [member]))
        : [AudienceOf("the group", members)];

    private Audience AudienceOf(string name, IReadOnlyList<Member> receivers)
    {
        var joinedAt = receivers.Min(static member => member.JoinedAt);
        var received = receivers.SelectMany(NumbersOf).ToHashSet();
        var owed = log.Where(message => message.Entry is { IsSelected: true, Result.IsAcknowledged: true } sent && sent.SentAt > joinedAt);
        return new Audience(name, owed.Count(), [.. owed.Where(message => !received.Contains(message.Entry.Number))]);
    }

    private sealed record Audience(string Name, int Owed, IReadOnlyList<Placed> Missing);
}
