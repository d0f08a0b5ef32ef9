using Microsoft.Extensions.Logging;

namespace RocketAspire.Client.Common;

/// <summary>
/// Repeats one task: after each interval, and immediately when it is woken. A failure is logged and doesn't stop the loop.
/// </summary>
internal sealed class WakeableLoop : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _signal = new(0, 1);
    private readonly string _name;
    private readonly Func<CancellationToken, Task<TimeSpan>> _work;
    private readonly TimeProvider _time;
    private readonly FailureLog _failures;
    private Task _running = Task.CompletedTask;
    private int _disposed;

    /// <param name="work">Runs one round and returns the delay until the next one.</param>
    public WakeableLoop(string name, Func<CancellationToken, Task<TimeSpan>> work, TimeProvider time, ILogger logger)
    {
        _name = name;
        _work = work;
        _time = time;
        _failures = new FailureLog(time, logger);
    }

    public void Start(TimeSpan first) => _running = Task.Run(() => RunAsync(first));

    public void Wake()
    {
        if (_signal.CurrentCount > 0) return;
        try
        {
            _signal.Release();
        }
        catch (SemaphoreFullException)
        {
            // Another thread has woken the loop concurrently.
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0) return;
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        _stop.Dispose();
    }

    private async Task RunAsync(TimeSpan pause)
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                await WaitAsync(pause).ConfigureAwait(false);
                pause = await _work(_stop.Token).ConfigureAwait(false);
                _failures.Ended(_name);
            }
            catch (OperationCanceledException) when (_stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e)
            {
                _failures.Warn(_name, e);
                pause = TimeSpan.FromSeconds(1);
            }
        }
    }

    private async Task WaitAsync(TimeSpan pause)
    {
        await using var timer = _time.CreateTimer(
            static state => ((WakeableLoop)state!).Wake(), this, Jitter.Of(pause), Timeout.InfiniteTimeSpan).ConfigureAwait(false);
        await _signal.WaitAsync(_stop.Token).ConfigureAwait(false);
    }
}
