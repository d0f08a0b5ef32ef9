using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;

namespace RocketAspire.Broker.Popping;

/// <summary>Periodically frees ordered queues and revives messages whose invisible time is over.</summary>
internal sealed class ReviveLoop(
    PopReadiness readiness, PopLedger ledger, PopReviver reviver, OrderInfoTable orders, PopHoldTable holds, TimeProvider time,
    ILogger logger) : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    private readonly CancellationTokenSource _stop = new();
    private Sweeper? _sweeper;
    private volatile Task _running = Task.CompletedTask;
    private int _busy;

    public void Start()
    {
        _sweeper = new(Interval, () => readiness.MayChange || ledger.HasQueues || orders.HasDeadlines, Look, time);
        ledger.GotQueues += _sweeper.Wake;
        orders.Changed += _sweeper.Wake;
        _sweeper.Wake();
    }

    /// <summary>Completes after a round that began after this call.</summary>
    public async Task StepAsync()
    {
        while (Interlocked.Exchange(ref _busy, 1) != 0) await _running.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        await (_running = WorkAsync()).ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        if (_sweeper is not null) await _sweeper.DisposeAsync().ConfigureAwait(false);
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        _stop.Dispose();
    }

    private void Look()
    {
        // The previous round may still be running.
        if (_stop.IsCancellationRequested || Interlocked.Exchange(ref _busy, 1) != 0) return;
        _running = Task.Run(WorkAsync);
    }

    private async Task WorkAsync()
    {
        try
        {
            if (_stop.IsCancellationRequested || readiness.WhyNotReady() is not null) return;
            var now = time.GetUtcNow().ToUnixTimeMilliseconds();
            foreach (var (topic, group, queueId) in orders.TakeFree(now)) holds.Notify(topic, group, queueId);
            await reviver.ReviveDueAsync(now, _stop.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The next round tries again, whatever the error was.
            if (!_stop.IsCancellationRequested) Log.BackgroundFailed(logger, "Reviving popped messages", e.Message, e);
        }
        finally
        {
            Volatile.Write(ref _busy, 0);
        }
    }
}
