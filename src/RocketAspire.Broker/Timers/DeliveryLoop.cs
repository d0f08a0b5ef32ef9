using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Writing;
using RocketAspire.Platform;
using RocketAspire.Store;

namespace RocketAspire.Broker.Timers;

/// <summary>Delivers what waits in an internal topic: steps, and sleeps until the next message is due or one arrives.</summary>
/// <param name="what">What it does, for the log: "Delivering timed messages".</param>
/// <param name="logger">Logs failed steps, which are retried after a second.</param>
internal sealed class DeliveryLoop(MessageStore store, string topic, string what, TimeProvider time, ILogger logger) : IAsyncDisposable
{
    /// <summary>Between two looks by a broker that doesn't deliver, and after a failure.</summary>
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(1);

    /// <summary>The longest sleep, which bounds the delay when the clock jumps ahead.</summary>
    public static readonly TimeSpan LongestSleep = TimeSpan.FromMinutes(1);

    private readonly WakeSignal _wake = new(time);
    private readonly CancellationTokenSource _stop = new();
    private Task _loop = Task.CompletedTask;

    // Completes after the next step; null while no caller waits for one.
    private TaskCompletionSource? _nextStep;

    public bool IsStopping => _stop.IsCancellationRequested;

    /// <summary>The time until the next step of a broker that accepts no writes now.</summary>
    public static TimeSpan PauseAfterRefusal(MessageWriter writer) => writer.NeverAcceptsWrites ? LongestSleep : IdleInterval;

    /// <param name="step">Delivers what is due, and returns the time until the next message is due.</param>
    public void Start(Func<TimeSpan> step)
    {
        store.Arrived += OnArrived;
        _loop = Task.Run(() => RunAsync(step));
    }

    /// <summary>Looks at once whether something is due, and may be delivered now.</summary>
    public void Wake() => _wake.Set();

    /// <summary>Completes after a step that began after this call. It never completes when the loop stops first.</summary>
    public Task StepAsync()
    {
        var fresh = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var next = Interlocked.CompareExchange(ref _nextStep, fresh, null) ?? fresh;
        Wake();
        return next.Task;
    }

    public async ValueTask DisposeAsync()
    {
        store.Arrived -= OnArrived;
        await _stop.CancelAsync().ConfigureAwait(false);
        await _loop.ConfigureAwait(false);
        _stop.Dispose();
    }

    private void OnArrived(MessageArrival arrival)
    {
        if (arrival.Topic == topic) Wake();
    }

    private async Task RunAsync(Func<TimeSpan> step)
    {
        while (!IsStopping)
        {
            var awaited = Interlocked.Exchange(ref _nextStep, null);
            TimeSpan wait;
            try
            {
                wait = step();
            }
            catch (Exception e) when (e is IOException or FormatException or ObjectDisposedException)
            {
                Log.BackgroundFailed(logger, what, e.Message, e);
                wait = IdleInterval;
            }

            awaited?.SetResult();
            await _wake.WaitAsync(wait < LongestSleep ? wait : LongestSleep, _stop.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
