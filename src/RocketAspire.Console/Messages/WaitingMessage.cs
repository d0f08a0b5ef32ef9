using RocketAspire.Client.Admin;

namespace RocketAspire.Console.Messages;

/// <summary>Why the broker doesn't deliver a message yet. Each kind waits in an internal topic.</summary>
public enum WaitingKind
{
    /// <summary>The message has a delay level: SCHEDULE_TOPIC_XXXX.</summary>
    Delayed,

    /// <summary>The message has a delivery time (5.x): rmq_sys_wheel_timer.</summary>
    Timed,

    /// <summary>The transaction is open: RMQ_SYS_TRANS_HALF_TOPIC.</summary>
    Half,

    /// <summary>The transaction was still open after the last check: TRANS_CHECK_MAX_TIME_TOPIC.</summary>
    GivenUp,
}

/// <param name="Row">The message in the internal topic.</param>
/// <param name="DueAt">Unix milliseconds; null for half messages.</param>
/// <param name="Level">The delay level; 0 without one.</param>
/// <param name="MaxChecks">The number of checks after which the broker gives up.</param>
public sealed record WaitingMessage(
    MessageRow Row,
    string BrokerName,
    string BrokerAddress,
    long? DueAt = null,
    int Level = 0,
    int Checks = 0,
    int? MaxChecks = null
);

/// <param name="Messages">The first of them, by delivery time; half messages by age.</param>
/// <param name="Total">The number of all waiting messages; null when the reader has stopped before their end.</param>
internal sealed record WaitingMessages(Limited<WaitingMessage> Messages, long? Total)
{
    public static WaitingMessages Of(IReadOnlyList<WaitingMessage> first, long? total) =>
        new(new(first, reachedLimit: total is null || total > first.Count), total);
}
