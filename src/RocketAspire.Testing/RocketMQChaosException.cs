namespace RocketAspire.Testing;

/// <summary>
/// Thrown when a service fails a <see cref="RocketMQChaos"/> test, or when the test proves nothing, for example because no fault fired.
/// </summary>
public sealed class RocketMQChaosException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>The seed that failed, or null if the failure doesn't belong to a seed.</summary>
    public int? Seed { get; init; }

    /// <summary>The kinds of fault in the smallest set found that still fails the test.</summary>
    public RocketMQFaults Faults { get; init; }

    /// <summary>
    /// The smallest set of faults found that still fails the test. Assign it to <see cref="RocketMQChaosOptions.Replay"/> to reproduce the
    /// failure.
    /// </summary>
    public IReadOnlyList<string> Replay { get; init; } = [];
}
