namespace RocketAspire.Hosting.Survival;

/// <summary>Places one order after the other in the background. Nothing else may use the ledger until the flow is stopped.</summary>
internal sealed class OrderFlow
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    private readonly OrderLedger _ledger;
    private readonly Lock _gate = new();
    private readonly Task _flowing;
    private bool _isStopped;

    public OrderFlow(OrderLedger ledger, CancellationToken token)
    {
        _ledger = ledger;
        _flowing = FlowAsync(token);
    }

    /// <summary>Begins no further order. The last one may still wait for a service that is down.</summary>
    public void Stop()
    {
        lock (_gate) _isStopped = true;
    }

    /// <summary>Waits for the last order's answer.</summary>
    public Task EndAsync()
    {
        Stop();
        return _flowing;
    }

    private async Task FlowAsync(CancellationToken token)
    {
        while (TryBegin(token) is { } placing)
        {
            await placing.ConfigureAwait(false);
            await Task.Delay(Interval, token).ConfigureAwait(false);
        }
    }

    private Task? TryBegin(CancellationToken token)
    {
        lock (_gate) return _isStopped ? null : _ledger.PlaceOneAsync(OrderMoment.AroundCrash, token);
    }
}
