using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using RocketAspire.Client.Admin;
using RocketAspire.Operations.Lag;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Operations;

/// <summary>Reads the figures of a list row by row, so that a failure makes only those of its own row unknown.</summary>
internal sealed class RowReader(OperationCall call)
{
    private readonly ConcurrentQueue<(string Subject, Exception Reason)> _failures = new();
    private volatile bool _hasAnswer;

    /// <param name="subject">What the row is about, such as <c>topic Orders</c>.</param>
    /// <returns>Null when the brokers refuse or don't answer.</returns>
    public async Task<T?> TryAsync<T>(string subject, Func<Task<T>> readAsync) where T : class
    {
        try
        {
            var answer = await readAsync();
            _hasAnswer = true;
            return answer;
        }
        catch (Exception e) when (AdminCalls.IsRefusal(e))
        {
            _failures.Enqueue((subject, e));
            return null;
        }
    }

    /// <summary>Makes the gaps those of the command. When no broker has answered, it throws the first failure instead.</summary>
    public async Task<T> TakeAsync<T>(Task<Gathered<T>> reading)
    {
        var read = await reading;
        foreach (var (broker, reason) in read.Gaps.OrderBy(static gap => gap.Key, StringComparer.Ordinal))
        {
            if (!read.HasAnswer) ExceptionDispatchInfo.Throw(reason);
            call.Session.AddGap(broker, reason);
        }

        return read.Value;
    }

    /// <summary>Names the failed rows, and sets the exit code of their failure. When all have failed, it throws that.</summary>
    public void Report()
    {
        if (!_failures.TryPeek(out var first)) return;
        if (!_hasAnswer) ExceptionDispatchInfo.Throw(first.Reason);
        foreach (var same in _failures.GroupBy(static one => FailureText.Of(one.Reason)!.Message, static one => one.Subject))
            call.Note($"the figures of {NameList.Few([.. same.Order(StringComparer.Ordinal)])} are unknown: {same.Key}");
        call.Session.ExitCode = FailureText.Of(first.Reason)!.ExitCode;
    }
}
