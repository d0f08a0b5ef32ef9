namespace RocketAspire.Operations.Reading;

/// <summary>The messages of one queue of a broker, or a part of them.</summary>
/// <param name="First">The offset of the first message.</param>
/// <param name="End">The offset after the last message.</param>
internal sealed record QueueRange(string Topic, int Id, long First, long End)
{
    /// <summary>When the queue's last message was stored, in Unix milliseconds. 0 when the broker hasn't told it.</summary>
    public long LastStoredMs { get; init; }

    public long Count => Math.Max(0, End - First);

    /// <summary>The part from an offset on. Without an offset, that is the whole range.</summary>
    public QueueRange From(long? offset) => this with { First = Math.Max(First, offset ?? 0) };

    /// <summary>The part before an offset.</summary>
    public QueueRange Before(long offset) => this with { End = Math.Min(End, offset) };

    public QueueRange Take(long most) => Before(First + most);
}
