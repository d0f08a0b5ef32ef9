namespace RocketAspire.Broker.Tables;

/// <summary>
/// How a change of a table becomes safe: written to its file on a master, committed by the group's log in DLedger mode.
/// A processor that changes a table and answers for it calls <see cref="Begin"/> before and <see cref="CommitAsync"/> after.
/// </summary>
internal interface ITableCommit
{
    /// <summary>Null when changes are taken now, else what to answer. The ticket belongs to <see cref="CommitAsync"/>.</summary>
    Refusal? Begin(out long ticket);

    /// <summary>
    /// Returns null when every change since <see cref="Begin"/> is durable. Otherwise returns the refusal: the change was rolled back, or
    /// its fate is unknown. The commit starts with the call, before it is awaited.
    /// </summary>
    /// <exception cref="IOException">On a master: the file could not be written; the change stays and is tried again.</exception>
    ValueTask<Refusal?> CommitAsync(long ticket);
}

internal sealed record TableCommits(ITableCommit Topics, ITableCommit Groups, ITableCommit ConsumerOffsets, ITableCommit DelayOffsets);
