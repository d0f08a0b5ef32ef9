using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Consuming;

/// <summary>A message that a consumer has read. Its times and its checksum tell it from another one at its offset.</summary>
/// <param name="PhysicalOffset">Only a hint, because tiered storage and compaction change it.</param>
/// <param name="SeenAt">A timestamp of the consumer's monotonic clock.</param>
internal readonly record struct SeenMessage(long Offset, long PhysicalOffset, long StoredMs, long BornMs, long BodyCrc, long SeenAt)
{
    public static SeenMessage Of(MessageRecord record, long seenAt) =>
        new(record.QueueOffset, record.PhysicalOffset, record.StoreTimestamp, record.BornTimestamp, record.BodyCrc, seenAt);

    public bool Is(MessageRecord record) =>
        record.StoreTimestamp == StoredMs && record.BornTimestamp == BornMs && record.BodyCrc == BodyCrc;
}

/// <summary>How far a consumer has read a queue, and what it knows about the messages before that offset.</summary>
/// <param name="Offset">The offset of the next pull.</param>
/// <param name="Last">The last message that the consumer has seen before it.</param>
/// <param name="UnseenFrom">From here to the offset, the consumer has seen no message, for example because its filter rejects them.</param>
/// <param name="UnseenUntilMs">A message that replaces one of the unseen ones has a later store time than this.</param>
internal readonly record struct ReadPosition(long Offset, SeenMessage? Last, long UnseenFrom, long UnseenUntilMs)
{
    /// <summary>How far the consumer goes back beyond a store time that it can't trust.</summary>
    private const long ClockMarginMs = 60_000;

    /// <summary>The filter that has rejected the unseen messages; null: none.</summary>
    public SubscriptionData? Filter { get; init; }

    /// <summary>No message that a broker could lose lies before the offset.</summary>
    public static ReadPosition AtBeginning(long offset) => new(offset, null, offset, 0);

    public static ReadPosition After(SeenMessage last) => new(last.Offset + 1, last, last.Offset + 1, last.StoredMs);

    /// <summary>Compares this position with a node's queue.</summary>
    /// <returns>
    /// The offset at which the consumer continues, which is an earlier one after a loss. Null: the node is a replica that doesn't show
    /// these messages.
    /// </returns>
    /// <exception cref="RocketMQResponseException">The node refused a request, or is a slave with an outdated log.</exception>
    public async ValueTask<long?> CompareAsync(QueueProbe probe, NodeConnection node, CancellationToken cancellationToken)
    {
        if (Last is null && UnseenFrom >= Offset) return Offset;
        var asked = Last?.Offset ?? Offset - 1;
        var answer = await probe.ReadAsync(asked, cancellationToken).ConfigureAwait(false);
        // An outdated route may still call such a node the master.
        var isPassedOn = answer.Status == PullStatus.NoMatchedMessage && (answer.NextBeginOffset == asked || !node.IsMaster);
        if (isPassedOn || (!node.IsMaster && answer.MaxOffset < Offset)) return null;
        var end = Math.Min(answer.MaxOffset, Offset);
        if (Last is { } last && LostSinceMs(last, answer, node) is { } sinceMs)
            return await probe.FirstAfterAsync(sinceMs, answer.MinOffset, Math.Min(end, asked), cancellationToken).ConfigureAwait(false);

        // A message that the filter selects there can only be a new one.
        var unseenFrom = Math.Max(UnseenFrom, answer.MinOffset);
        var recent = await probe.FirstAfterAsync(UnseenUntilMs, unseenFrom, end, cancellationToken).ConfigureAwait(false);
        return await probe.FirstSelectedAsync(Filter, recent, end, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the store time after which the node's messages are new to the consumer; null: the node has lost none.</summary>
    private static long? LostSinceMs(SeenMessage last, PullResult answer, NodeConnection node)
    {
        if (last.Offset >= answer.MaxOffset) return last.StoredMs;
        // A message that has expired was too old to be lost.
        if (QueueProbe.MessageAt(last.Offset, answer) is not { } found || last.Is(found)) return null;
        if (found.StoreTimestamp > last.StoredMs) return last.StoredMs;
        // The master's clock went back, or it has the log of another node.
        if (node.IsMaster) return found.StoreTimestamp - ClockMarginMs;
        throw new RocketMQResponseException(
            node.Address, RequestCode.PullMessage, ResponseCode.SystemError,
            $"the slave's message at offset {last.Offset} is older than its master's, so the consumer waits for the master");
    }
}
