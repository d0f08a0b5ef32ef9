using System.Diagnostics;

namespace RocketAspire.Tool.Operations;

/// <summary>Limits the rate of work on many messages, and reports its progress on standard error.</summary>
/// <param name="verb">What happens to the messages, such as "exported".</param>
internal sealed class Pace(OperationCall call, string verb)
{
    public static readonly Input<long?> Rate = Inputs.Number("rate", "at most this many messages a second", 1);

    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(2);

    private readonly long _begin = Stopwatch.GetTimestamp();
    private readonly Lock _gate = new();
    private TimeSpan _reported;
    private TimeSpan _due;
    private long _count;

    /// <summary>Null: no limit.</summary>
    public long? PerSecond { get; } = call.Get(Rate);

    /// <summary>The number of messages at most; null: unknown.</summary>
    public long? Total { get; init; }

    public string Unit { get; init; } = "messages";

    public TimeSpan Elapsed => Stopwatch.GetElapsedTime(_begin);

    /// <summary>Returns a call that reports the steps of its operations. The time counts from the first step.</summary>
    public static OperationCall Reporting(OperationCall call, string verb, string unit, long? total = null)
    {
        var pace = new Lazy<Pace>(() => new(call, verb) { Unit = unit });
        var done = 0;
        return call with { Advance = () => pace.Value.Report(Interlocked.Increment(ref done), total) };
    }

    /// <summary>Whether <see cref="Stopped"/> can explain this failure.</summary>
    public static bool Explains(Exception failure) => failure is OperationCanceledException || FailureText.Of(failure) is not null;

    /// <summary>Returns the failure with the step by which the user continues.</summary>
    public static ToolException Stopped(Exception failure, string next) => FailureText.Of(failure) is { } known
        ? new(failure is Client.RocketMQBrokerNotFoundException ? ToolExit.Unreachable
        : known.ExitCode, $"{known.Message}; {next}", failure)
        : new(ToolExit.Interrupted, $"interrupted; {next}", failure);

    /// <summary>Waits until so many more messages may go.</summary>
    /// <exception cref="OperationCanceledException">The user has stopped the command.</exception>
    public async Task AdvanceAsync(int messages)
    {
        call.Token.ThrowIfCancellationRequested();
        if (PerSecond is { } rate)
        {
            if (_due - Elapsed is { Ticks: > 0 } wait) await Task.Delay(wait, call.Token);
            // A pause earns no burst beyond the coarseness of timers.
            _due = TimeSpan.FromTicks(Math.Max(_due.Ticks, Elapsed.Ticks - (TimeSpan.TicksPerSecond / 20)))
                + TimeSpan.FromSeconds(messages / (double)rate);
        }

        Report(_count, Total);
        _count += messages;
    }

    public void Report(long done, long? total, string? otherVerb = null)
    {
        lock (_gate)
        {
            if (Elapsed - _reported < ReportInterval) return;
            _reported = Elapsed;
        }

        call.Host?.Errors.WriteLine(FormattableString.Invariant(
            $"{otherVerb ?? verb} {done}{(total is null ? "" : $" of {total}")} {Unit}, {done / Elapsed.TotalSeconds:0} a second"));
    }
}
