namespace RocketAspire.Testing;

/// <summary>The verdict of <see cref="RocketMQChaos"/> against a service, or against a test that proves nothing.</summary>
public sealed class RocketMQChaosException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>The seed that failed; null when the failure isn't that of a seed.</summary>
    public int? Seed { get; init; }

    /// <summary>The kinds in the smallest set of faults that still failed.</summary>
    public RocketMQFaults Faults { get; init; }

    /// <summary>That set, for <see cref="RocketMQChaosOptions.Replay"/>.</summary>
    public IReadOnlyList<string> Replay { get; init; } = [];
}
