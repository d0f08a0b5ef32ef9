using System.Diagnostics;
using System.Runtime.ExceptionServices;

namespace RocketAspire.Clusters.Waits;

/// <summary>Waits for what a test expects, and says what is missing when it does not come.</summary>
/// <param name="logs">Returns the end of a failure's message. It begins with a line break, or is empty.</param>
/// <param name="whenDisposed">Creates the exception for a wait that outlives its cluster.</param>
internal sealed class Waiter(TimeSpan usual, Func<Task<string>> logs, Func<Exception> whenDisposed, CancellationToken disposed)
{
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(1);

    public TimeSpan LongestPause { get; init; } = TimeSpan.FromMilliseconds(10);

    public Func<bool> IsDebugged { get; init; } = static () => Debugger.IsAttached;

    /// <summary>For an explanation that needs no request.</summary>
    public Task UntilAsync(
        string what, Func<CancellationToken, Task<string?>> look, Func<IEnumerable<string>> explain, TimeSpan? timeout,
        CancellationToken cancellationToken) =>
        UntilAsync(what, look, () => Task.FromResult(explain()), timeout, cancellationToken);

    /// <param name="look">Null when it is there, else what there is instead.</param>
    /// <param name="timeout">Null takes the usual one.</param>
    /// <exception cref="TimeoutException">It did not come in time.</exception>
    /// <exception cref="TaskCanceledException">The test cancelled the wait. The message is as detailed as a timeout's.</exception>
    public async Task UntilAsync(
        string what, Func<CancellationToken, Task<string?>> look, Func<Task<IEnumerable<string>>> explain, TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        if (disposed.IsCancellationRequested) throw whenDisposed();
        var time = timeout ?? usual;
        if (time != Timeout.InfiniteTimeSpan) ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero, nameof(timeout));
        var limit = new WaitLimit(time, IsDebugged);
        var pause = ShortestPause;
        var last = "the first check hasn't finished";
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, disposed);
        try
        {
            while (await LookAsync(look, either.Token).ConfigureAwait(false) is { } instead)
            {
                last = instead;
                if (limit.HasPassed())
                {
                    var waited = FormattableString.Invariant($"Waited {time.TotalSeconds:0.###} s");
                    throw new TimeoutException(await ReportAsync(waited).ConfigureAwait(false));
                }

                await Task.Delay(pause, either.Token).ConfigureAwait(false);
                pause = pause * 2 < LongestPause ? pause * 2 : LongestPause;
            }
        }
        catch (OperationCanceledException) when (disposed.IsCancellationRequested)
        {
            throw whenDisposed();
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            throw new TaskCanceledException(await ReportAsync("Cancelled while waiting").ConfigureAwait(false), null, cancellationToken);
        }

        async Task<string> ReportAsync(string end) =>
            $"{end} for {what}: {last}.{await LinesAsync(explain).ConfigureAwait(false)}{await logs().ConfigureAwait(false)}";
    }

    /// <summary>Each sentence on a line of its own, as a part of an exception's message.</summary>
    public static async Task<string> LinesAsync(Func<Task<IEnumerable<string>>> explain)
    {
        try
        {
            var lines = await explain().ConfigureAwait(false);
            return string.Concat(lines.Distinct().Select(static line => $"{Environment.NewLine}  {line}"));
        }
        catch (Exception e) when (e is ObjectDisposedException or IOException)
        {
            return $"{Environment.NewLine}  A broker stopped at that moment.";
        }
    }

    /// <summary>Calls the test's own code inside a look. Its exceptions end the wait, and never count as those of a broker.</summary>
    public static T CallTest<T>(Func<T> code)
    {
        try
        {
            return code();
        }
        catch (Exception e)
        {
            throw new TestCodeException(e);
        }
    }

    public static async Task<T> CallTestAsync<T>(Func<Task<T>> code)
    {
        try
        {
            return await code().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            throw new TestCodeException(e);
        }
    }

    private static async Task<string?> LookAsync(Func<CancellationToken, Task<string?>> look, CancellationToken cancellationToken)
    {
        try
        {
            return await look(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is ObjectDisposedException or IOException)
        {
            return $"a broker stopped at that moment ({e.Message})";
        }
        catch (TestCodeException e)
        {
            ExceptionDispatchInfo.Throw(e.InnerException!);
            throw;
        }
    }

    private sealed class TestCodeException(Exception inner) : Exception(inner.Message, inner);
}
