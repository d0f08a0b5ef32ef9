using System.Runtime.CompilerServices;

namespace RocketAspire.EntityFrameworkCore;

/// <summary>Settings of an outbox. Its producer has the settings of the connection.</summary>
public sealed class RocketMQOutboxSettings
{
    /// <summary>How often an idle relay looks for rows. A commit in this process wakes it at once. Default: 1 s.</summary>
    public TimeSpan PollInterval { get; set => field = Checked(value); } = TimeSpan.FromSeconds(1);

    /// <summary>How long the other instances wait for a relay that died or paused while it was sending. Default: 10 s.</summary>
    public TimeSpan LeaseTime { get; set => field = Checked(value); } = TimeSpan.FromSeconds(10);

    /// <summary>The delay after a failed send doubles from <see cref="PollInterval"/> up to this time. Default: 30 s.</summary>
    public TimeSpan MaxRetryDelay { get; set => field = Checked(value); } = TimeSpan.FromSeconds(30);

    /// <summary>The health check is degraded while a message is older. Default: 1 minute.</summary>
    public TimeSpan DegradedAfter { get; set => field = Checked(value); } = TimeSpan.FromMinutes(1);

    /// <summary>This instance only stores messages, and another one sends them.</summary>
    public bool DisableRelay { get; set; }

    public bool DisableHealthChecks { get; set; }

    /// <summary>A chaos test would otherwise wait for a poll or a retry after each fault.</summary>
    internal void ShortenForChaos()
    {
        (PollInterval, MaxRetryDelay) = (AtMost(PollInterval, 100), AtMost(MaxRetryDelay, 200));

        static TimeSpan AtMost(TimeSpan time, int ms) => TimeSpan.FromMilliseconds(Math.Min(time.TotalMilliseconds, ms));
    }

    private static TimeSpan Checked(TimeSpan value, [CallerMemberName] string setting = "") =>
        value >= TimeSpan.FromMilliseconds(10) && value <= TimeSpan.FromDays(1)
            ? value
            : throw new ArgumentOutOfRangeException(setting, value, $"the outbox's {setting} must be from 10 ms to one day");
}
