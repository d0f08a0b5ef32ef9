using System.Diagnostics;

namespace RocketAspire.Operations.Reading;

internal enum GapReason
{
    /// <summary>The name servers don't tell which brokers there are.</summary>
    NoBrokerList,

    /// <summary>No node of the group answers.</summary>
    NoNode,

    /// <summary>The group has no leader, and the node that answers was away.</summary>
    StaleReplica,

    /// <summary>A request has failed, or its answer is incomplete.</summary>
    Failed,

    /// <summary>The node has stored messages that its queues don't show yet.</summary>
    Dispatching,

    /// <summary>The node has more internal messages than the count has read.</summary>
    Limit,
}

/// <summary>A part of a cluster that a reading lacks. A count with a gap is only a lower limit, so its 0 proves nothing.</summary>
/// <remarks>Its text is for people, and no decision reads it.</remarks>
/// <param name="Group">The broker group; null when it isn't known.</param>
/// <param name="Node">The name or address of the node; null when the gap concerns no single one.</param>
internal sealed record ReadGap(GapReason Reason, string? Group = null, string? Node = null, Exception? Failure = null)
{
    public string Text => Reason switch
    {
        GapReason.NoBrokerList => $"the name servers don't list the brokers ({Failure?.Message})",
        GapReason.NoNode => $"no node of {Group} answers",
        GapReason.StaleReplica => $"{Group} has no leader, and {Node} was away and may lack messages",
        GapReason.Failed => $"{Group ?? Node ?? "the cluster"} can't be read ({Failure?.Message})",
        GapReason.Dispatching => $"{Node} has messages that aren't in their queues yet",
        GapReason.Limit => $"not all waiting messages of {Node ?? "the cluster"} have been read yet",
        _ => throw new UnreachableException(),
    };
}
