namespace RocketAspire.Hosting.Survival;

internal sealed class OrderLedger(SurvivalScope scope, OrderCallbacks callbacks)
{
    /// <summary>Enough to reach several queues, and few enough for a service that takes one order at a time.</summary>
    private const int BatchSize = 4;

    private static readonly TimeSpan RefusalPause = TimeSpan.FromMilliseconds(500);

    private readonly HashSet<object> _ids = [];

    public List<TrackedOrder> Orders { get; } = [];

    /// <summary>Null when the last order was accepted, or refused without an exception.</summary>
    public Exception? PlaceFailure { get; private set; }

    /// <summary>Null when the last pass could count each order.</summary>
    public Exception? CountFailure { get; private set; }

    public bool HasOpenOrders => Orders.Exists(static order => order.IsOpen);

    /// <summary>Whether an order has more effects than it may have, which no wait can mend.</summary>
    public bool HasTooManyEffects => Orders.Exists(static order => order.IsDoubled || order.IsInvented);

    public void AddUnplaced() => Add(OrderMoment.Never);

    public async Task<List<TrackedOrder>> PlaceBatchAsync(OrderMoment moment, CancellationToken token, int size = BatchSize)
    {
        List<TrackedOrder> batch = [.. Enumerable.Range(0, size).Select(_ => Add(moment))];
        await Task.WhenAll(batch.Select(order => PlaceAsync(order, token))).ConfigureAwait(false);
        return batch.FindAll(static order => order.IsAccepted);
    }

    public Task PlaceOneAsync(OrderMoment moment, CancellationToken token) => PlaceAsync(Add(moment), token);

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
                var effects = await CallAsync(callbacks.CountEffects, order.Id, token).ConfigureAwait(false);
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
        var id = NewId();
        var order = new TrackedOrder(id, moment);
        if (!_ids.Add(id)) throw new InvalidOperationException($"newId returned '{order}' twice; each order needs an id of its own");
        Orders.Add(order);
        return order;
    }

    private object NewId()
    {
        try
        {
            return callbacks.NewId() ?? throw new InvalidOperationException("it returned null");
        }
        catch (Exception e)
        {
            throw new InvalidOperationException($"newId failed: {e.Message}", e);
        }
    }

    private async Task PlaceAsync(TrackedOrder order, CancellationToken token)
    {
        try
        {
            order.IsAccepted = await CallAsync(callbacks.Place, order.Id, token).ConfigureAwait(false);
            order.IsAnswered = true;
            PlaceFailure = null;
        }
        catch (Exception e) when (!token.IsCancellationRequested)
        {
            PlaceFailure = e;
        }
    }

    /// <summary>Also ends when the callback blocks its thread or ignores its token.</summary>
    private async Task<T> CallAsync<T>(Func<object, CancellationToken, Task<T>> callback, object id, CancellationToken token)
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
