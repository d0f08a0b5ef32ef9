using System.Diagnostics;
using System.Runtime.ExceptionServices;

namespace RocketAspire.Testing.Views;

/// <summary>Waits for what a test expects, and says what is missing when it does not come.</summary>
internal sealed class Waiter(TimeSpan usual, NodeLogs logs, CancellationToken disposed)
{
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(10);

    /// <param name="what">What is waited for, for the exception.</param>
    /// <param name="look">Null when it is there, else what there is instead.</param>
    /// <param name="explain">Sentences about the cause, for the exception.</param>
    /// <param name="timeout">Null takes the usual one.</param>
    /// <exception cref="TimeoutException">It did not come in time.</exception>
    /// <exception cref="ObjectDisposedException">The server was disposed of meanwhile.</exception>
    public async Task UntilAsync(
        string what, Func<CancellationToken, Task<string?>> look, Func<IEnumerable<string>> explain, TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        if (disposed.IsCancellationRequested) throw RocketMQTestServer.Disposed();
        var limit = timeout ?? usual;
        if (limit != Timeout.InfiniteTimeSpan) ArgumentOutOfRangeException.ThrowIfLessThan(limit, TimeSpan.Zero, nameof(timeout));
        var started = Stopwatch.GetTimestamp();
        var pause = ShortestPause;
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, disposed);
        try
        {
            while (await LookAsync(look, either.Token).ConfigureAwait(false) is { } instead)
            {
                if (limit != Timeout.InfiniteTimeSpan && Stopwatch.GetElapsedTime(started) >= limit)
                {
                    throw new TimeoutException(
                        FormattableString.Invariant(
                            $"Waited {limit.TotalSeconds:0.###} s for {what}: {instead}.{Lines(explain)}{logs.Excerpt()}"));
                }

                await Task.Delay(pause, either.Token).ConfigureAwait(false);
                pause = pause * 2 < LongestPause ? pause * 2 : LongestPause;
            }
        }
        catch (OperationCanceledException) when (disposed.IsCancellationRequested)
        {
            throw RocketMQTestServer.Disposed();
        }
    }

    /// <summary>Each sentence on a line of its own, as a part of an exception's message.</summary>
    public static string Lines(Func<IEnumerable<string>> explain)
    {
        try
        {
            return string.Concat(explain().Distinct().Select(static line => $"{Environment.NewLine}  {line}"));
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

    /// <inheritdoc cref="CallTest"/>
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
