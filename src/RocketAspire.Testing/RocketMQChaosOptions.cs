namespace RocketAspire.Testing;

/// <summary>Which seeds and faults <see cref="RocketMQChaos"/> tries, and on which cluster.</summary>
public sealed record RocketMQChaosOptions
{
    /// <summary>How many runs with faults follow the run without.</summary>
    public int Seeds { get; init; } = 20;

    /// <summary>
    /// The seeds are consecutive from this one. The environment variable <c>ROCKETASPIRE_CHAOS_SEED</c> replaces them all with one.
    /// </summary>
    public int FirstSeed { get; init; } = 1;

    public RocketMQFaults Faults { get; init; } = RocketMQFaults.Default;

    /// <summary>
    /// The faults of one run, as a failure prints them. They replace the seeds and <see cref="Faults"/>, and each of them must fire.
    /// </summary>
    public IReadOnlyList<string> Replay { get; init; } = [];

    /// <summary>False: a run fails when a group gives up a message that it has handled in the run without faults.</summary>
    public bool AllowDeadLetters { get; init; }

    /// <summary>Each run starts a server of its own with these options.</summary>
    public RocketMQTestServerOptions Server { get; init; } = new();

    /// <summary>How long each method of a run may wait.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// A run has settled when no message was sent or delivered for this time. It gives the service's background work time to finish.
    /// </summary>
    public TimeSpan QuietTime { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>Gets one line after each run.</summary>
    public Action<string>? Progress { get; init; }

    /// <summary>Ends all runs and their waits.</summary>
    public CancellationToken CancellationToken { get; init; }
}
