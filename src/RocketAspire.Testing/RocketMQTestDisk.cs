using RocketAspire.Faults;

namespace RocketAspire.Testing;

/// <summary>
/// Simulates a slow, full or broken disk for one broker. Changes take effect immediately and survive a restart of the broker.
/// </summary>
public sealed class RocketMQTestDisk
{
    internal RocketMQTestDisk()
    {
    }

    /// <summary>
    /// The time added to each flush. By default each send waits for a flush, so sends slow down too. The default is zero.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative or more than 10 minutes.</exception>
    public TimeSpan Delay
    {
        get => TimeSpan.FromMilliseconds(Faults.SlowMs);
        set => Faults.SlowMs = value >= TimeSpan.Zero && value <= TimeSpan.FromMinutes(10)
            ? (int)value.TotalMilliseconds
            : throw new ArgumentOutOfRangeException(nameof(value), value, "must be from nothing to ten minutes");
    }

    /// <summary>Whether the disk is full. While it is, the broker rejects sends. The default is false.</summary>
    public bool IsFull
    {
        get => Faults.IsFull;
        set => Faults.IsFull = value;
    }

    /// <summary>
    /// Whether each flush fails. After a failed flush, the broker rejects sends until you set this to false and restart the broker. The
    /// default is false.
    /// </summary>
    public bool IsBroken
    {
        get => Faults.FailsFlush;
        set => Faults.FailsFlush = value;
    }

    /// <summary>Resets <see cref="Delay"/>, <see cref="IsFull"/> and <see cref="IsBroken"/> to their defaults.</summary>
    public void Heal()
    {
        Delay = TimeSpan.Zero;
        IsFull = false;
        IsBroken = false;
    }

    internal DiskFaults Faults { get; } = new();
}
