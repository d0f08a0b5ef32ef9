namespace RocketAspire.Operations.Draining;

internal enum Remainder
{
    /// <summary>Messages that a group has not finished.</summary>
    Backlog,

    /// <summary>Messages of a topic in which no group has offsets, or in which a subscribed group has none.</summary>
    Unread,

    Retries,

    /// <summary>Batches of popped messages that the broker has yet to settle.</summary>
    Popped,

    /// <summary>Messages with a delay level, which include the retries of pulling groups.</summary>
    Delayed,

    /// <summary>Messages with a time, which on Apache's brokers include the records of pops.</summary>
    Timed,

    /// <summary>Half messages that the broker's check has not passed.</summary>
    Transactions,

    /// <summary>Half messages whose producers never answered.</summary>
    GivenUp,

    DeadLetters,

    /// <summary>Messages that are in the commit log and not yet in a queue. A busy broker often has some.</summary>
    Arriving,

    /// <summary>A name server, slave or follower that would still lead producers to the group.</summary>
    Writable,

    /// <summary>A name server that leads producers to no other group.</summary>
    Stranded,

    /// <summary>A place whose messages can't be counted.</summary>
    Unknown,
}

/// <param name="Subject">A topic; for <see cref="Remainder.Unknown"/> the reason.</param>
/// <param name="Holder">A consumer group or a node.</param>
/// <param name="Count">Null where there is nothing to count.</param>
internal sealed record DrainItem(Remainder Kind, string? Subject, string? Holder, long? Count);

/// <param name="Sent">The sum of the ends of the queues to which producers send.</param>
/// <param name="Stored">The sum of the ends of all counted queues. It grows whenever a message arrives or moves.</param>
internal sealed record DrainCount(string Master, long Sent, long Stored, IReadOnlyList<DrainItem> Items);
