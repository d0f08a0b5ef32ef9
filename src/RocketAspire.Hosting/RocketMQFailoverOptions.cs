namespace RocketAspire.Hosting;

/// <summary>The rounds of <see cref="RocketMQClusterHandle.AssertSurvivesFailoverAsync"/>.</summary>
[Flags]
public enum FailoverRounds
{
    /// <summary>No round with a fault.</summary>
    None = 0,

    /// <summary>Orders without a fault, which expose wrong callbacks. This round always runs.</summary>
    Healthy = 1,

    /// <summary>No broker accepts messages while handlers work on a backlog and new orders arrive. Then the services crash.</summary>
    Outage = 2,

    /// <summary>
    /// Each service dies alone: right after it has acknowledged a message, and before it hears that a broker has stored its send. It stays
    /// down until the other services have met that.
    /// </summary>
    Crash = 16,

    /// <summary>Each consumer group gets the messages of all earlier rounds again.</summary>
    Redelivery = 4,

    /// <summary>Orders arrive while the slaves are down. Then each master loses its disk, and gets the store of its slave.</summary>
    LostDisk = 8,

    /// <summary>All rounds that apply to the topology.</summary>
    All = Healthy | Outage | Crash | Redelivery | LostDisk,
}

/// <summary>The options of <see cref="RocketMQClusterHandle.AssertSurvivesFailoverAsync"/>.</summary>
public sealed record RocketMQFailoverOptions
{
    /// <summary>The rounds to run. The default is all.</summary>
    public FailoverRounds Rounds { get; init; } = FailoverRounds.All;

    /// <summary>The resource names of services that must not crash, because they keep their state in memory. The default is none.</summary>
    public IReadOnlyCollection<string> SparedServices { get; init; } = [];

    /// <summary>
    /// How long one callback may take, and how long the outage waits for a handler whose send doesn't end. It must outlast a failing send
    /// of your services with all its retries. The default is 45 s.
    /// </summary>
    public TimeSpan CallTimeout { get; init; } = TimeSpan.FromSeconds(45);

    /// <summary>
    /// How long a round waits for missing effects and unfinished messages. It must outlast your retries. The default is 2 minutes, or
    /// <see cref="RocketMQClusterHandle.WaitTimeout"/> if that is longer. Crashed services first get up to 2 minutes to start.
    /// </summary>
    public TimeSpan? EffectTimeout { get; init; }
}
