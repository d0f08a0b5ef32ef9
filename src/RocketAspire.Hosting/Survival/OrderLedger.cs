using System.Runtime.CompilerServices;

namespace RocketAspire.Hosting.Survival;

/// <summary>The moment at which an order is placed. It tells which part of a service has lost the order.</summary>
internal enum OrderMoment
{
    /// <summary>The id is only counted, to test the callback.</summary>
    Never,
    Healthy,
    BeforeOutage,
    DuringOutage,
    DuringElection,
    WithoutSlaves,
}

internal sealed class TrackedOrder(int id, OrderMoment moment)
{
    public int Id => id;

    public OrderMoment Moment => moment;

    public bool IsAccepted { get; set; }

    /// <summary>Whether <c>place</c> has returned, instead of throwing.</summary>
    public bool IsAnswered { get; set; }

    /// <summary>The last count; null before the first one, and after one that failed.</summary>
    public int? Effects { get; set; }

    public bool HadEffect { get; set; }

    public bool IsLost => IsAccepted && Effects == 0;

    public bool IsDoubled => moment != OrderMoment.Never && Effects > 1;

    public bool IsInvented => moment == OrderMoment.Never && Effects > 0;

    /// <summary>Whether a wait can still change the verdict on this order.</summary>
    public bool IsOpen => Effects is null || IsLost;
}

/// <summary>Calls the test's callbacks, and records what they say about each order.</summary>
internal sealed class OrderLedger(
    SurvivalScope scope, Func<int, CancellationToken, Task<bool>> place, Func<int, CancellationToken, Task<int>> countEffects)
{
    /// <summary>Enough to reach several queues, and few enough for a service that takes one order at a time.</summary>
    private const int BatchSize = 4;

    private static readonly TimeSpan RefusalPause = TimeSpan.FromMilliseconds(500);

    /// <summary>The last id of each AppHost.</summary>
    private static readonly ConditionalWeakTable<IServiceProvider, StrongBox<int>> LastIds = [];

    /// <summary>Ids begin at a random number, so that they meet neither the test's own orders nor those in a kept database.</summary>
    private readonly StrongBox<int> _lastId = LastIds.GetValue(scope.Host, static _ => new(Random.Shared.Next(1_000, 100_000) * 10_000));

    public List<TrackedOrder> Orders { get; } = [];

    /// <summary>Null when the last order was accepted, or refused without an exception.</summary>
    public Exception? PlaceFailure { get; private set; }

    /// <summary>Null when the last pass could count each order.</summary>
    public Exception? CountFailure { get; private set; }

    public bool HasOpenOrders => Orders.Exists(static order => order.IsOpen);

    /// <summary>Whether an order has more effects than it may have, which no wait can mend.</summary>
    public bool HasTooManyEffects => Orders.Exists(static order => order.IsDoubled || order.IsInvented);

    public void AddUnplaced() => Add(OrderMoment.Never);

    /// <returns>The accepted orders.</returns>
    public async Task<List<TrackedOrder>> PlaceBatchAsync(OrderMoment moment, CancellationToken token)
    {
        List<TrackedOrder> batch = [.. Enumerable.Range(0, BatchSize).Select(_ => Add(moment))];
        await Task.WhenAll(batch.Select(order => PlaceAsync(order, token))).ConfigureAwait(false);
        return batch.FindAll(static order => order.IsAccepted);
    }

    /// <summary>Tries fresh ids, because a service that has just started refuses orders for a while.</summary>
    /// <param name="prepare">Runs before each attempt.</param>
    /// <param name="mayBeStarting">While it is true, the time limit doesn't begin.</param>
    /// <returns>False when no order was accepted in time.</returns>
    public async Task<bool> TryPlaceUntilAcceptedAsync(Func<Task> prepare, Func<bool> mayBeStarting, CancellationToken token)
    {
        var wait = scope.Begin(scope.EffectTimeout);
        while (true)
        {
            await prepare().ConfigureAwait(false);
            var order = Add(OrderMoment.Healthy);
            await PlaceAsync(order, token).ConfigureAwait(false);
            if (mayBeStarting()) wait = scope.Begin(scope.EffectTimeout);
            if (order.IsAccepted || wait.HasPassed()) return order.IsAccepted;
            await Task.Delay(RefusalPause, token).ConfigureAwait(false);
        }
    }

    /// <summary>Stops at the first failure, because a callback that hangs would cost its timeout for each order.</summary>
    public async Task CountAsync(IEnumerable<TrackedOrder> orders, CancellationToken token)
    {
        CountFailure = null;
        foreach (var order in orders)
        {
            try
            {
                var effects = await CallAsync(countEffects, order.Id, token).ConfigureAwait(false);
                if (effects < 0) throw new InvalidOperationException($"it returned {effects}");
                order.Effects = effects;
                order.HadEffect |= effects > 0;
            }
            catch (Exception e) when (!token.IsCancellationRequested)
            {
                (order.Effects, CountFailure) = (null, e);
                return;
            }
        }
    }

    private TrackedOrder Add(OrderMoment moment)
    {
        var order = new TrackedOrder(Interlocked.Increment(ref _lastId.Value), moment);
        Orders.Add(order);
        return order;
    }

    private async Task PlaceAsync(TrackedOrder order, CancellationToken token)
    {
        try
        {
            order.IsAccepted = await CallAsync(place, order.Id, token).ConfigureAwait(false);
            order.IsAnswered = true;
            PlaceFailure = null;
        }
        catch (Exception e) when (!token.IsCancellationRequested)
        {
            PlaceFailure = e;
        }
    }

    /// <summary>Also ends when the callback blocks its thread or ignores its token.</summary>
    private async Task<T> CallAsync<T>(Func<int, CancellationToken, Task<T>> callback, int id, CancellationToken token)
    {
        using var abandoned = CancellationTokenSource.CreateLinkedTokenSource(token);
        var callToken = abandoned.Token;
        var limit = scope.Cluster.IsDebugged() ? Timeout.InfiniteTimeSpan : scope.Options.CallTimeout;
        var call = Task.Run(() => callback(id, callToken), token);
        try
        {
            return await call.WaitAsync(limit, token).ConfigureAwait(false);
        }
        catch (TimeoutException e) when (e != call.Exception?.InnerException)
        {
            throw new TimeoutException($"It didn't return within the option CallTimeout ({limit}).", e);
        }
        finally
        {
            if (!call.IsCompleted) await abandoned.CancelAsync().ConfigureAwait(false);
        }
    }
}
