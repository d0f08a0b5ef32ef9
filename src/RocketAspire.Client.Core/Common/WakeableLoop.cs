using Microsoft.Extensions.Logging;
using RocketAspire.Platform;

namespace RocketAspire.Client.Common;

/// <summary>
/// Repeats one task: after each interval, and immediately when it is woken. A failure is logged and doesn't stop the loop.
/// </summary>
internal sealed class WakeableLoop(string name, TimeProvider time, ILogger logger) : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly WakeSignal _signal = new(time);
    private readonly FailureLog _failures = new(time, logger);
    private Task _running = Task.CompletedTask;
    private int _disposed;

    /// <param name="work">Runs one round and returns the delay until the next one.</param>
    public void Start(Func<CancellationToken, Task<TimeSpan>> work, TimeSpan first) => _running = Task.Run(() => RunAsync(work, first));

    public void Wake() => _signal.Set();

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0) return;
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        _stop.Dispose();
    }

    private async Task RunAsync(Func<CancellationToken, Task<TimeSpan>> work, TimeSpan pause)
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                await _signal.WaitAsync(Jitter.Of(pause), _stop.Token).ConfigureAwait(false);
                pause = await work(_stop.Token).ConfigureAwait(false);
                _failures.Ended(name);
            }
            catch (OperationCanceledException) when (_stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e)
            {
                _failures.Warn(name, e);
                pause = TimeSpan.FromSeconds(1);
            }
        }
    }
}
