namespace RocketAspire.Client.Consuming;

/// <summary>Stores a group's progress. Noted offsets are persisted periodically.</summary>
internal interface IOffsetStore
{
    /// <summary>Reads the stored offset of a queue; -1: none.</summary>
    ValueTask<long> LoadAsync(MessageQueue queue, CancellationToken cancellationToken);

    /// <summary>Notes an offset. Negative offsets, which mean an unknown progress, are ignored.</summary>
    void Note(MessageQueue queue, long offset);

    /// <summary>Returns the offset that was noted last; -1: none.</summary>
    long Noted(MessageQueue queue);

    /// <summary>Returns the offset that the next pull carries to the broker; -1: none.</summary>
    long TakeForPull(MessageQueue queue) => -1;

    /// <summary>The noted offset is stored, and nothing has happened since by which it could have been lost.</summary>
    bool IsPersisted(MessageQueue queue) => false;

    /// <summary>Persists the noted offsets of these queues. Failures of brokers are logged and returned, not thrown.</summary>
    ValueTask<FailedCommit[]> PersistAsync(IReadOnlyCollection<MessageQueue> queues, CancellationToken cancellationToken);

    /// <summary>Another consumer owns the queue from now on.</summary>
    void Forget(MessageQueue queue);
}

/// <summary>Why a broker group has not stored some offsets.</summary>
internal sealed record FailedCommit(string BrokerName, Exception Reason);
