using RocketAspire.Client;

namespace RocketAspire.Operations;

internal enum PlaceKind
{
    /// <summary>Its topic has it, and the groups' offsets tell the rest.</summary>
    InTopic,

    /// <summary>Its topic was deleted. The broker's log keeps it until the file expires.</summary>
    Deleted,

    /// <summary>It waits for its time.</summary>
    Delayed,

    /// <summary>It waits for the end of its transaction.</summary>
    Undecided,

    /// <summary>The broker has stopped asking about its transaction.</summary>
    GivenUp,

    /// <summary>Its wait is over, and the broker has copied it to its topic.</summary>
    Delivered,

    Recalled,
    RolledBack,

    /// <summary>It belongs to a transaction, and the broker's index doesn't tell more.</summary>
    Unknown,
}

/// <param name="DueAt">Of a delayed message; null when the broker doesn't tell its delay levels.</param>
/// <param name="Copy">Of a delivered message: the record that consumers get.</param>
internal sealed record MessagePlace(PlaceKind Kind, DateTimeOffset? DueAt = null, MessageRecord? Copy = null)
{
    /// <summary>Whether no consumer has the message yet, and one may still get it.</summary>
    public bool IsWaiting => Kind is PlaceKind.Delayed or PlaceKind.Undecided or PlaceKind.GivenUp or PlaceKind.Unknown;
}
