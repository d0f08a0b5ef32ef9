namespace RocketAspire.Broker.Tables;

/// <summary>A table that slaves keep a copy of. Its JSON is the answer of the slaves' requests and the content of its file alike.</summary>
internal interface IReplicatedTable
{
    string FileName { get; }

    /// <summary>The whole table as Apache writes it.</summary>
    byte[] ToJson();

    /// <summary>
    /// Takes over another broker's table, or what the file held. Throws <see cref="FormatException"/> when it can't be read; the table is
    /// then unchanged.
    /// </summary>
    void ReplaceFromJson(ReadOnlySpan<byte> json);

    /// <summary>Takes a slave's copy over on its master. Settings that an administrator gave the master stay.</summary>
    void RestoreFromJson(ReadOnlySpan<byte> json) => ReplaceFromJson(json);

    /// <summary>Raised after each change, on the changing thread: handlers only note it.</summary>
    event Action? Changed;
}

/// <summary>The four tables that slaves copy (requests 21, 201, 43, 45).</summary>
internal sealed record ReplicatedTables(
    TopicConfigTable Topics,
    SubscriptionGroupTable Groups,
    ConsumerOffsetTable ConsumerOffsets,
    DelayOffsetTable DelayOffsets)
{
    public IReadOnlyList<ILoggedTable> All => [Topics, Groups, ConsumerOffsets, DelayOffsets];
}
