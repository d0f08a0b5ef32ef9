namespace RocketAspire.Testing;

/// <summary>Configures the seeds, faults, timeouts and server of a <see cref="RocketMQChaos"/> test.</summary>
public sealed record RocketMQChaosOptions
{
    /// <summary>
    /// How many seeds to try after the run without faults, at least 1. Each takes one run. The default of 20 tries each kind of fault.
    /// </summary>
    public int Seeds { get; init; } = 20;

    /// <summary>
    /// The first of the consecutive seeds, 0 or more. The default is 1. If the environment variable <c>ROCKETASPIRE_CHAOS_SEED</c> is set,
    /// only the seed that it names runs. A new version may give a seed other faults, so use <see cref="Replay"/> for a regression test.
    /// </summary>
    public int FirstSeed { get; init; } = 1;

    /// <summary>
    /// The faults that seeds may choose from. The default is every fault. A complement such as <c>~Failover</c> allows all but that one.
    /// </summary>
    public RocketMQFaults Faults { get; init; } = RocketMQFaults.Default;

    /// <summary>
    /// The exact faults to inject, copied from a failure's message or <see cref="RocketMQChaosException.Replay"/>. They replace the seeds
    /// and <see cref="Faults"/>, and the test fails unless each of them fires. The default is empty.
    /// </summary>
    public IReadOnlyList<string> Replay { get; init; } = [];

    /// <summary>
    /// Whether faults may cause additional dead letters. The default is false: a run fails if a group dead-letters a message that it
    /// handled in the run without faults, unless the injected faults alone can have used up the message's retries.
    /// </summary>
    public bool AllowDeadLetters { get; init; }

    /// <summary>
    /// The options of the server that each run starts. The default is one name server and one broker. <c>Folder</c> must stay null.
    /// </summary>
    public RocketMQTestServerOptions Server { get; init; } = new();

    /// <summary>
    /// How long each method of a run may wait before it throws a <see cref="TimeoutException"/>. The default is 30 seconds. It doesn't
    /// interrupt a callback of the test. A service's factory and the start of its host together get three times as long.
    /// </summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long a request or call of the test may keep failing while all instances and brokers are running. If you set it, the run then
    /// fails with a <see cref="TimeoutException"/>. By default it warns after 5 seconds, and fails only after <see cref="Timeout"/>.
    /// </summary>
    public TimeSpan RecoveryTime { get => RecoveryLimit ?? TimeSpan.FromSeconds(5); init => RecoveryLimit = value; }

    /// <summary>
    /// The message property that holds a message's type, so that the report can distinguish types that share a topic and tag. The test
    /// fails if no message has it. By default common names such as <c>type</c>, <c>MessageType</c> and <c>event-type</c> are tried.
    /// </summary>
    public string? TypeProperty { get; init; }

    /// <summary>
    /// How long no message may be sent or delivered before a run counts as settled. Raise it if the service's background work needs more
    /// time. The default is 50 milliseconds, and it must be less than <see cref="Timeout"/>.
    /// </summary>
    public TimeSpan QuietTime { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>Receives one line of text after each run, and warnings. The default is null.</summary>
    public Action<string>? Progress { get; init; }

    /// <summary>Cancels the current run and all remaining runs.</summary>
    public CancellationToken CancellationToken { get; init; }

    /// <summary>Null: the test hasn't set <see cref="RecoveryTime"/>.</summary>
    internal TimeSpan? RecoveryLimit { get; private init; }

    internal void Warn(string warning)
    {
        Progress?.Invoke(warning);
        Console.Error.WriteLine(warning);
    }
}
