using System.Collections.Concurrent;
using DotNetCore.CAP;
using RocketAspire.TestSupport;

namespace RocketAspire.Cap.Tests;

internal sealed record Order(int Number, string Item);

internal sealed record Received(Order? Order, CapHeader Headers)
{
    public string Name => Headers["cap-msg-name"]!;

    public string Group => Headers["cap-msg-group"]!;
}

internal sealed class CreatedOrders : ICapSubscribe
{
    public ConcurrentQueue<Received> Seen { get; } = new();

    [CapSubscribe("order.created")]
    public void Handle(Order? order, [FromCap] CapHeader headers) => Seen.Enqueue(new Received(order, headers));
}

internal sealed class TimesOutOnce : ICapSubscribe
{
    private int _calls;

    public TaskCompletionSource<Order> Finished { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [CapSubscribe("order.created")]
    public void Handle(Order order)
    {
        if (Interlocked.Increment(ref _calls) == 1) throw new TaskCanceledException("no answer", new TimeoutException());
        Finished.TrySetResult(order);
    }
}

internal sealed class PaidOrders : ICapSubscribe
{
    public ConcurrentQueue<Received> Seen { get; } = new();

    [CapSubscribe("order.paid")]
    public void Handle(Order? order, [FromCap] CapHeader headers) => Seen.Enqueue(new Received(order, headers));
}

/// <param name="together">The first handlers wait until so many run.</param>
internal abstract class CountingSubscriber(int together = 1)
{
    private readonly Lock _gate = new();
    private int _running;

    public int Most { get; private set; }

    public ConcurrentQueue<int> Handled { get; } = new();

    protected async Task CountAsync(Order order)
    {
        lock (_gate) Most = Math.Max(Most, ++_running);
        await Eventually.TrueAsync($"{together} handlers at a time", () => Most >= together);
        // The work of a handler, during which another one may begin.
        await Task.Delay(20);
        Handled.Enqueue(order.Number);
        lock (_gate) _running--;
    }
}

internal sealed class OneAfterTheOther : CountingSubscriber, ICapSubscribe
{
    [CapSubscribe("order.created", Group = "slow")]
    public Task Created(Order order) => CountAsync(order);

    [CapSubscribe("order.paid", Group = "slow")]
    public Task Paid(Order order) => CountAsync(order);
}

internal sealed class ThreeAtATime(int together) : CountingSubscriber(together), ICapSubscribe
{
    [CapSubscribe("order.created", GroupConcurrent = 3)]
    public Task Created(Order order) => CountAsync(order);
}

internal sealed class TwinNames : ICapSubscribe
{
    [CapSubscribe("order.created")]
    public void Handle(Order order) => throw new InvalidOperationException();

    [CapSubscribe("order_created", Group = "other")]
    public void HandleOther(Order order) => throw new InvalidOperationException();
}

/// <summary>Finishes orders 0 to 2, and is still busy with order 3 when the application stops.</summary>
internal sealed class BusyWithTheFourth(bool obeysCancellation) : ICapSubscribe
{
    public TaskCompletionSource Started { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [CapSubscribe("order.created")]
    public async Task Handle(Order order, CancellationToken cancellationToken)
    {
        if (order.Number != 3) return;
        Started.TrySetResult();
        await Task.Delay(Timeout.InfiniteTimeSpan, obeysCancellation ? cancellationToken : CancellationToken.None);
    }
}
