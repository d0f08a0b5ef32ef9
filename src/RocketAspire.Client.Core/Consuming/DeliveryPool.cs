using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// Calls the handler for up to <see cref="RocketMQConsumerOptions.Concurrency"/> deliveries in parallel. Each queue with messages is queued
/// at most once, so the backlog is never longer than the assignment. An orderly queue has one call at a time. When a handler exceeds its
/// timeout, another worker replaces its worker, so that hung handlers don't block the others.
/// </summary>
/// <param name="overloadChanged">Gets true when hung handlers occupy all places, and false when some of them have ended.</param>
internal sealed class DeliveryPool<TQueue>(
    RocketMQConsumerOptions options, MessageHandler handler, IResultPolicy<TQueue> policy, TimeProvider time, ILogger logger,
    Func<bool, Task>? overloadChanged = null)
    where TQueue : class, IDeliveryQueue
{
    // The maximum number of replaced workers, as a multiple of the concurrency: each hung handler keeps its memory, and a thread if it
    // blocks.
    private const int MaxHungPerWorker = 10;

    private static readonly TimeSpan FaultDelay = TimeSpan.FromSeconds(1);

    private readonly ReadyQueues<TQueue> _readyQueues = new();
    private readonly WakeableLoop _timeouts = new("checking for handler timeouts", time, logger);

    // Replaced whole, by the start and then only by the timeout check.
    private volatile Worker[] _workers = [];
    private bool _isOverloaded;

    public void Start()
    {
        _workers = [.. Enumerable.Range(0, options.Concurrency).Select(_ => new Worker(WorkAsync))];
        _timeouts.Start(SweepAsync, SweepInterval);
    }

    /// <summary>Messages whose handlers exceeded the timeout and still run.</summary>
    public IReadOnlyList<RocketMQReceivedMessage> Hung =>
        [.. Running.Where(static delivery => delivery.IsOverdue).Select(static delivery => delivery.Messages[0])];

    private IEnumerable<Delivery> Running => _workers.Select(static worker => worker.Delivery).OfType<Delivery>();

    private TimeSpan SweepInterval => TimeSpan.FromMilliseconds(Math.Clamp(options.ConsumeTimeout.TotalMilliseconds / 10, 20, 60_000));

    public void Offer(TQueue queue)
    {
        if (queue.TryBecomeReady()) _readyQueues.Add(queue);
    }

    /// <summary>
    /// Stops new deliveries and waits for running handlers: for the grace time, then for one more second with their tokens cancelled.
    /// </summary>
    /// <returns>The messages whose handlers never ended.</returns>
    public async ValueTask<IReadOnlyList<RocketMQReceivedMessage>> StopAsync(TimeSpan grace)
    {
        _readyQueues.Close();
        await _timeouts.DisposeAsync().ConfigureAwait(false);
        var ended = Task.WhenAll(_workers.Select(static worker => worker.Ended));
        try
        {
            await ended.WaitAsync(grace, time).ConfigureAwait(false);
            return [];
        }
        catch (TimeoutException)
        {
            foreach (var delivery in Running) delivery.Cancel();
        }

        try
        {
            await ended.WaitAsync(TimeSpan.FromSeconds(1), time).ConfigureAwait(false);
            return [];
        }
        catch (TimeoutException)
        {
            return [.. Running.Where(static delivery => delivery.TryClaim()).SelectMany(static delivery => delivery.Messages)];
        }
    }

    private async Task WorkAsync(Worker worker)
    {
        while (await _readyQueues.TakeAsync().ConfigureAwait(false) is { } queue && !handler.IsStopping)
        {
            if (!MayDeliver(queue))
            {
                // The queue is paused, or its lock must be renewed first. The end of the pause and the renewal schedule the queue again,
                // unless this has just happened.
                queue.Take(0, exclusively: true);
                if (MayDeliver(queue)) Offer(queue);
                continue;
            }

            var messages = queue.Take(options.ConsumeBatchSize, queue.IsOrdered);
            if (messages.Count == 0) continue;
            if (messages.Count > 1 && options.Routes is { } routes) messages = OfOneHandler(queue, messages, routes);
            if (!queue.IsOrdered) Offer(queue);
            bool isReplaced;
            try
            {
                isReplaced = await DeliverAsync(worker, queue, messages).ConfigureAwait(false);
            }
            finally
            {
                queue.Ended();
            }

            // During the call no other worker could take messages of this queue, even if it was scheduled.
            if (queue.IsOrdered) Offer(queue);
            if (isReplaced) return;
        }
    }

    /// <summary>Keeps the messages that the first one's handler gets in one call, and returns the others to their queue.</summary>
    private List<RocketMQReceivedMessage> OfOneHandler(TQueue queue, List<RocketMQReceivedMessage> messages, IHandlerRoutes routes)
    {
        var ofFirst = routes.OptionsOf(messages[0]);
        var own = queue.IsOrdered ? messages.TakeWhile(IsOwn) : messages.Where(IsOwn);
        List<RocketMQReceivedMessage> kept = [.. own.Take(ofFirst?.ConsumeBatchSize ?? 1)];
        if (kept.Count < messages.Count) queue.Return([.. messages.Except(kept)]);
        return kept;

        bool IsOwn(RocketMQReceivedMessage message) => ReferenceEquals(routes.OptionsOf(message), ofFirst);
    }

    private bool MayDeliver(TQueue queue) => !queue.IsPausedByConsumer && (!queue.IsOrdered || policy.MayDeliver(queue));

    /// <summary>True: the handler exceeded its timeout, and another worker has replaced this one.</summary>
    private async ValueTask<bool> DeliverAsync(Worker worker, TQueue queue, List<RocketMQReceivedMessage> messages)
    {
        using var delivery = new Delivery(queue, messages, time.GetTimestamp());
        worker.Delivery = delivery;
        try
        {
            queue.LastConsumeMs = time.GetUtcNow().ToUnixTimeMilliseconds();
            var (result, error) = await handler.CallAsync(messages, delivery.Token).ConfigureAwait(false);
            if (result.IsUnfinished) _readyQueues.Close();
            else if (delivery.TryClaim()) await ApplyResultAsync(delivery, result, error).ConfigureAwait(false);
        }
        finally
        {
            worker.Delivery = null;
        }

        return delivery.IsReplaced;
    }

    private async ValueTask ApplyResultAsync(Delivery delivery, ConsumeResult result, Exception? error)
    {
        // The exception becomes the reason of a dead letter.
        if (delivery.IsOverdue && result.Action != ConsumeAction.Success && error is null or OperationCanceledException)
            error = new TimeoutException($"the handler exceeded the ConsumeTimeout of {options.ConsumeTimeout}");
        try
        {
            await policy.ApplyAsync(delivery.Queue, delivery.Messages, result, error, time.GetElapsedTime(delivery.Started), this)
                .ConfigureAwait(false);
        }
        catch (Exception e)
        {
            // An internal error. Without another attempt, the queue's progress would stop here permanently.
            Log.OutcomeFailed(logger, delivery.Queue.Queue, e);
            DelayedAction.Run(time, FaultDelay, () =>
            {
                delivery.Queue.Return(delivery.Messages);
                Offer(delivery.Queue);
            });
        }
    }

    private async Task<TimeSpan> SweepAsync(CancellationToken cancellationToken)
    {
        var late = Running.Where(delivery => !delivery.IsOverdue && time.GetElapsedTime(delivery.Started) > options.ConsumeTimeout)
            .ToList();
        foreach (var delivery in late)
        {
            delivery.IsOverdue = true;
            if (Running.Count(static running => running.IsReplaced) < options.Concurrency * MaxHungPerWorker) Replace(delivery);
            var (message, limitMs) = (delivery.Messages[0].MessageId, (long)options.ConsumeTimeout.TotalMilliseconds);
            if (delivery.Queue.IsOrdered)
            {
                // The order requires that the queue waits until the handler ends.
                Log.QueueWaitsForHandler(logger, message, delivery.Queue.Queue, limitMs);
                delivery.Cancel();
            }
            else if (delivery.TryClaim())
            {
                Log.HandlerTimedOut(logger, message, delivery.Queue.Queue, limitMs);
                delivery.Cancel();
                await ApplyResultAsync(delivery, ConsumeResult.RetryLater, null).ConfigureAwait(false);
            }
        }

        await CheckOverloadAsync().ConfigureAwait(false);
        return SweepInterval;
    }

    private void Replace(Delivery delivery)
    {
        delivery.IsReplaced = true;
        _workers = [.. _workers.Where(static worker => !worker.Ended.IsCompleted), new Worker(WorkAsync)];
    }

    private async Task CheckOverloadAsync()
    {
        var hung = Running.Count(static delivery => delivery is { IsOverdue: true, IsReplaced: false });
        var isOverloaded = hung >= options.Concurrency;
        if (isOverloaded == _isOverloaded || overloadChanged is null) return;
        _isOverloaded = isOverloaded;
        await overloadChanged(isOverloaded).ConfigureAwait(false);
    }

    private sealed class Worker
    {
        /// <summary>The call that it makes now.</summary>
        public volatile Delivery? Delivery;

        public Worker(Func<Worker, Task> work) => Ended = Task.Run(() => work(this));

        public Task Ended { get; }
    }

    /// <summary>
    /// One call of the handler. The first to claim it decides about its messages: the handler's end, its timeout, or the consumer's stop.
    /// </summary>
    /// <remarks>So no message is both committed and sent to the retry topic.</remarks>
    private sealed class Delivery(TQueue queue, List<RocketMQReceivedMessage> messages, long started) : IDisposable
    {
        private readonly CancellationTokenSource _cancel = new();
        private int _claimed;

        public TQueue Queue => queue;

        public List<RocketMQReceivedMessage> Messages => messages;

        public long Started => started;

        /// <summary>The handler exceeded its timeout. Only the timeout check sets it.</summary>
        public bool IsOverdue { get; set; }

        /// <summary>Another worker has replaced this one, which ends with this call.</summary>
        public bool IsReplaced { get; set; }

        public CancellationToken Token => _cancel.Token;

        public bool TryClaim() => Interlocked.Exchange(ref _claimed, 1) == 0;

        public void Cancel()
        {
            try
            {
                _cancel.Cancel();
            }
            catch (Exception e) when (e is ObjectDisposedException or AggregateException)
            {
                // The call has just ended, or a callback that the handler registered on its token failed.
            }
        }

        public void Dispose() => _cancel.Dispose();
    }
}
