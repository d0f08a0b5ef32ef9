namespace RocketAspire.TestSupport;

/// <summary>
/// The clock of one test, for all nodes and clients that the test starts. <see cref="TestClocks"/> moves it: quickly while everything
/// waits, and slowly while something works. So a test needn't sit out a timeout, and a busy machine doesn't cause one.
/// </summary>
/// <remarks>A test that needs a clock which stands still takes a <see cref="ManualTimeProvider"/>.</remarks>
public sealed class TestClock : TimeProvider
{
    // The runtime calls the handler whenever a thread begins or ends work that a test has started.
    private static readonly AsyncLocal<TestClock?> OfTest = new(static change =>
    {
        change.PreviousValue?.Leave(Thread.CurrentThread);
        change.CurrentValue?.Enter(Thread.CurrentThread);
    });

    private readonly ManualTimeProvider _timers = new(System.GetUtcNow());

    // Short lists, because they are read a thousand times a second. A thread that has ended no longer tells whether it was the pool's.
    private readonly Lock _gate = new();
    private readonly List<Thread> _poolThreads = [];
    private readonly List<Thread> _ownThreads = [];
    private volatile bool _hasOutsideWork;
    private long _reads;

    /// <summary>The running test's clock. It is the system's in a fixture, and in an assembly without <see cref="TestClocks"/>.</summary>
    public static TimeProvider Current => OfTest.Value ?? System;

    public static DateTimeOffset Now => Current.GetUtcNow();

    public override long TimestampFrequency => _timers.TimestampFrequency;

    /// <summary>Whether a thread of the test's nodes, clients or handlers works outside the pool, or a child process may.</summary>
    internal bool HasWorkOutsidePool
    {
        get
        {
            lock (_gate) return _hasOutsideWork || _ownThreads.Exists(Works);
        }
    }

    internal int BlockedPoolThreads
    {
        get
        {
            lock (_gate) return _poolThreads.Count - _poolThreads.Count(Works);
        }
    }

    public static Task DelayAsync(TimeSpan time) => Task.Delay(time, Current, TestContext.Current.CancellationToken);

    /// <summary>The clock can't see whether another process works, so it stays slow for the rest of the test.</summary>
    public static void NoteOutsideWork() => OfTest.Value?._hasOutsideWork = true;

    /// <summary>As with the system's clock, each timestamp is later than the one before.</summary>
    public override long GetTimestamp() => _timers.GetTimestamp() + Interlocked.Increment(ref _reads);

    public override DateTimeOffset GetUtcNow() => _timers.GetUtcNow();

    /// <summary>As with the system's timers, the callback runs on the pool and in the context of this call.</summary>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var context = ExecutionContext.Capture();
        return _timers.CreateTimer(_ => ThreadPool.UnsafeQueueUserWorkItem(Run, null), null, dueTime, period);

        void Run(object? unused)
        {
            if (context is not null) ExecutionContext.Restore(context);
            callback(state);
        }
    }

    internal static TestClock Begin() => OfTest.Value = new TestClock();

    /// <summary>Each due timer fires once.</summary>
    internal void Move(TimeSpan by) => _timers.Jump(by);

    private void Enter(Thread thread)
    {
        lock (_gate) ListOf(thread).Add(thread);
    }

    private void Leave(Thread thread)
    {
        lock (_gate) ListOf(thread).Remove(thread);
    }

    private List<Thread> ListOf(Thread thread) => thread.IsThreadPoolThread ? _poolThreads : _ownThreads;

    private static bool Works(Thread thread) => (thread.ThreadState & (ThreadState.WaitSleepJoin | ThreadState.Stopped)) == 0;
}
