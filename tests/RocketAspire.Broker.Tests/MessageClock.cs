using System.Runtime.CompilerServices;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests;

/// <summary>
/// A wall clock that stands still until its test moves it, so no delay, invisible time or transaction timeout ends between two requests.
/// Timers and durations are those of the <see cref="TestClock"/>, so flushes, replication and elections go on.
/// </summary>
internal sealed class MessageClock : TimeProvider
{
    private static readonly ConditionalWeakTable<object, MessageClock> ByTest = [];

    private readonly TimeProvider _timers = TestClock.Current;

    // A whole second, because timed messages arrive at whole seconds.
    private long _nowMs = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero).ToUnixTimeMilliseconds();

    /// <summary>All brokers of a test share one clock, so time doesn't go back at a restart or a failover.</summary>
    public static MessageClock OfTest => ByTest.GetOrCreateValue(
        TestContext.Current.Test ?? throw new InvalidOperationException("A broker belongs to one test. Start it there, not in a fixture."));

    public long NowMs => Interlocked.Read(ref _nowMs);

    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    public override long TimestampFrequency => _timers.TimestampFrequency;

    public override long GetTimestamp() => _timers.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        _timers.CreateTimer(callback, state, dueTime, period);

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(NowMs);

    /// <summary>Unlike <see cref="TestBroker.AdvanceAsync"/>, it leaves the brokers to notice the time by their own timers.</summary>
    public void Advance(long ms) => Interlocked.Add(ref _nowMs, ms);
}
