using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Protocol.Headers;

/// <summary>Header of a pull's answer. Offsets count messages of the queue.</summary>
[Header]
internal sealed partial record PullMessageResponseHeader
{
    /// <summary>Where to pull next: 0 the master, otherwise a slave's brokerId.</summary>
    public long SuggestWhichBrokerId { get; init; }

    public long NextBeginOffset { get; init; }

    public long MinOffset { get; init; }

    /// <summary>One past the last message.</summary>
    public long MaxOffset { get; init; }

    public partial void AddTo(ExtFields fields);
}
