using RocketAspire.Client;

namespace RocketAspire.Broker.Simulation.Groups;

/// <summary>
/// The only excuse for a skipped message: no node and no running member can know the group's position. It has two forms, and
/// docs/durability.md lists them too. Broadcasts never need it, because each member is owed only what was sent while it ran.
/// </summary>
internal sealed class UnknownPositions
{
    private readonly List<OffsetBeyondEnd> _beyondEnd = [];
    private readonly List<NoOffsets> _noOffsets = [];

    public void Add(OffsetBeyondEnd observed) => _beyondEnd.Add(observed);

    public void Add(NoOffsets observed) => _noOffsets.Add(observed);

    public bool IsBeforeOffsetBeyondEnd(Placed message) => _beyondEnd.Exists(observed => observed.Excuses(message));

    public bool IsBeforeStartWithoutOffsets(Placed message) => _noOffsets.Exists(observed => observed.Excuses(message.Entry));

    /// <summary>A member that has received a later message of the queue has asked its master, and one that still runs can.</summary>
    private static bool CouldAsk(Member member, MessageQueue queue, TimeSpan since) => member.IsRunning || member.HasReceived(queue, since);

    /// <summary>
    /// A master that behaves like Apache's opened with a stored offset beyond its queue's end, and the members that had read that far were
    /// stopped before they could ask it. This excuses the new messages from that end up to the stored offset.
    /// </summary>
    internal sealed record OffsetBeyondEnd(MessageQueue Queue, TimeSpan OpenedAt, long End, long Stored, IReadOnlyList<Member> Readers)
    {
        public bool Excuses(Placed message)
        {
            var isInGap = message.Entry.Queue == Queue && message.Offset >= End && message.Offset < Stored;
            return isInGap && message.Entry.SentAt > OpenedAt && !Readers.Any(reader => CouldAsk(reader, Queue, OpenedAt));
        }
    }

    /// <summary>
    /// Members could start the queues of a master while no serving node had an offset of the group in the topic. A slave's offsets
    /// don't count beside its master, because Apache's slaves also keep those of deleted groups. This excuses the messages of that master
    /// from before such a member joined, unless one that had joined earlier and seen it could still ask.
    /// </summary>
    internal sealed record NoOffsets(string Broker, TimeSpan At, IReadOnlyList<Member> Members)
    {
        public bool Excuses(Entry message)
        {
            var isBeforeStart = Members.Any(member => message.SentAt < member.JoinedAt && message.SentAt < member.StoppedAt);
            var earlier = Members.Where(member => member.JoinedAt < message.SentAt && !member.UnseenBrokers.Contains(Broker));
            var isKnown = earlier.Any(member => CouldAsk(member, message.Queue, At));
            return message.Queue.BrokerName == Broker && isBeforeStart && !isKnown;
        }
    }
}
