using System.Collections.Concurrent;
using System.Globalization;

namespace RocketAspire.Chaos.Report;

/// <summary>What happened when, in seconds since the run's start; said as it happens and kept.</summary>
internal sealed class Timeline(TextWriter output, TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly long _start = time.GetTimestamp();
    private readonly List<(TimeSpan At, string Text)> _entries = [];
    private int _leftOut;

    public TimeSpan Now => time.GetElapsedTime(_start);

    public TimeProvider Time => time;

    public IReadOnlyList<(TimeSpan At, string Text)> Entries
    {
        get
        {
            lock (_lock) return [.. _entries];
        }
    }

    /// <summary>What nodes did wrong, whatever the faults were.</summary>
    public ConcurrentQueue<string> Failures { get; } = new();

    /// <summary>The number of planned faults that were not applied.</summary>
    public int LeftOut => Volatile.Read(ref _leftOut);

    public void LeaveOut(string fault, string why)
    {
        Say($"{fault}: left out, {why}");
        Interlocked.Increment(ref _leftOut);
    }

    public void Fail(string text)
    {
        Say(text);
        Failures.Enqueue(text);
    }

    public void Say(string text)
    {
        lock (_lock)
        {
            var now = Now;
            _entries.Add((now, text));
            output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{now.TotalSeconds,8:0.000}  {text}"));
        }
    }

    /// <summary>A line without a time.</summary>
    public void Write(string line)
    {
        lock (_lock) output.WriteLine(line);
    }
}
