using System.Diagnostics;
using RocketAspire.Client.Common;
using Xunit.v3;

namespace RocketAspire.TestSupport;

/// <summary>The fixture of an assembly that gives each test a <see cref="TestClock"/>, and moves these clocks in small steps.</summary>
public sealed class TestClocks : INotifyTestLifecycle, IDisposable
{
    /// <summary>
    /// Not more, because a thread that has been woken looks idle until it gets a core. An election timeout still lasts 80 ms of real time
    /// in which nothing runs.
    /// </summary>
    private const double IdleSpeed = 5;

    /// <summary>Not zero, because a test may keep a cluster busy until a timer fires.</summary>
    private const double BusySpeed = 0.25;

    /// <summary>A pause of the whole process, however long, counts as one step.</summary>
    private static readonly TimeSpan LongestStep = TimeSpan.FromMilliseconds(20);

    private readonly Lock _gate = new();
    private readonly Dictionary<IXunitTest, TestClock> _clocks = [];
    private readonly Thread _thread;
    private volatile bool _isDisposed;

    public TestClocks()
    {
        _thread = new(Run) { IsBackground = true, Name = "test clocks" };
        _thread.Start();
    }

    /// <summary>Lasts for the calling async method. A chaos run needs this, because it measures quiet times in real time.</summary>
    public static void UseRealTime() => SystemClock.Current = TimeProvider.System;

    /// <summary>The clock also replaces the system's in the test's clients, outboxes and test servers, whatever creates them.</summary>
    public void OnTestStarting(IXunitTest test)
    {
        lock (_gate) SystemClock.Current = _clocks[test] = TestClock.Begin();
    }

    public void OnTestFinished(IXunitTest test)
    {
        lock (_gate) _clocks.Remove(test);
    }

    public void Dispose()
    {
        _isDisposed = true;
        _thread.Join();
    }

    private void Run()
    {
        var isPoolIdle = false;
        while (!_isDisposed)
        {
            var began = Stopwatch.GetTimestamp();
            // Each look takes processor time from tests that work.
            Thread.Sleep(isPoolIdle ? 1 : 3);
            var slept = Stopwatch.GetElapsedTime(began);
            TestClock[] clocks;
            lock (_gate) clocks = [.. _clocks.Values];
            isPoolIdle = IsPoolIdle(clocks);
            foreach (var clock in clocks)
            {
                var step = slept * (isPoolIdle && !clock.HasWorkOutsidePool ? IdleSpeed : BusySpeed);
                clock.Move(step < LongestStep ? step : LongestStep);
            }
        }
    }

    /// <summary>Some work on the pool belongs to no context, so all of it counts for each test.</summary>
    private static bool IsPoolIdle(TestClock[] clocks)
    {
        if (ThreadPool.PendingWorkItemCount > 0) return false;
        ThreadPool.GetMaxThreads(out var most, out _);
        ThreadPool.GetAvailableThreads(out var available, out _);
        var blocked = most == available ? 0 : clocks.Sum(static clock => clock.BlockedPoolThreads);
        return ThreadPool.PendingWorkItemCount == 0 && most - available <= blocked;
    }
}
