using System.Runtime.CompilerServices;

namespace RocketAspire.EntityFrameworkCore;

/// <summary>
/// Settings of an outbox. The configuration section <c>Aspire:RocketMQ:Outbox</c> overrides them. Each time must be from 10 ms to one day.
/// </summary>
public sealed class RocketMQOutboxSettings
{
    /// <summary>How often an idle relay looks for unsent messages. A commit in this process wakes it at once. Default: 1 s.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 10 ms or more than one day.</exception>
    public TimeSpan PollInterval { get; set => field = Checked(value); } = TimeSpan.FromSeconds(1);

    /// <summary>How long the other instances wait for a relay that died or paused while it was sending. Default: 10 s.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 10 ms or more than one day.</exception>
    public TimeSpan LeaseTime { get; set => field = Checked(value); } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The longest delay after a failed send. The delay starts at <see cref="PollInterval"/> and doubles. Default: 30 s. The relay finds a
    /// due message only when it polls, so a retry can come later.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 10 ms or more than one day.</exception>
    public TimeSpan MaxRetryDelay { get; set => field = Checked(value); } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long a message can stay unsent before the health check reports Degraded. Default: 1 minute. A failed send makes the check
    /// Degraded at once.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 10 ms or more than one day.</exception>
    public TimeSpan DegradedAfter { get; set => field = Checked(value); } = TimeSpan.FromMinutes(1);

    /// <summary>Makes this instance only store messages, which another instance must send. Default: false.</summary>
    public bool DisableRelay { get; set; }

    /// <summary>
    /// Omits the outbox's health check, but not the producer's. Default: false. If code sets it, the configuration can't add the check.
    /// </summary>
    public bool DisableHealthChecks { get; set; }

    private static TimeSpan Checked(TimeSpan value, [CallerMemberName] string setting = "") =>
        value >= TimeSpan.FromMilliseconds(10) && value <= TimeSpan.FromDays(1)
            ? value
            : throw new ArgumentOutOfRangeException(setting, value, $"the outbox's {setting} must be from 10 ms to one day");
}
