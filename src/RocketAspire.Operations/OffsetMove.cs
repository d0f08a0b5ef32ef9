using RocketAspire.Client;

namespace RocketAspire.Operations;

/// <summary>The effect of a change on one queue. The type is public because components of the console take it as a parameter.</summary>
/// <param name="From">The first message that consumers have yet to read.</param>
/// <param name="To">The message with which they continue.</param>
public sealed record OffsetMove(MessageQueue Queue, long From, long To)
{
    /// <summary>The number of messages that consumers never receive.</summary>
    public long Skipped => Math.Max(0, To - From);

    /// <summary>The number of messages that consumers receive again.</summary>
    public long Repeated => Math.Max(0, From - To);
}
