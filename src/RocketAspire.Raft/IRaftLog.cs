namespace RocketAspire.Raft;

/// <summary>The log as the core sees it: read only, the driver writes. The store in the broker, a model in the simulation.</summary>
/// <remarks>Offsets are physical, in bytes, at records' boundaries.</remarks>
internal interface IRaftLog
{
    /// <summary>First byte of the oldest file. Everything before it is committed.</summary>
    long Start { get; }

    /// <summary>One past the last whole record. On a leader producers move it at any time.</summary>
    long End { get; }

    /// <summary>
    /// The record boundary up to which bytes may be acknowledged: what is synced with SYNC_FLUSH, <see cref="End"/> with ASYNC_FLUSH.
    /// </summary>
    long Durable { get; }

    /// <summary>The term markers in ascending order. A term with several markers appears several times.</summary>
    IReadOnlyList<TermStart> Terms { get; }

    /// <summary>
    /// Whole records from a boundary on: at most so many bytes (but at least one record), never across the start of another term. Empty at
    /// the end, and before <see cref="Start"/>.
    /// </summary>
    ReadOnlyMemory<byte> Read(long from, int maxBytes);
}
