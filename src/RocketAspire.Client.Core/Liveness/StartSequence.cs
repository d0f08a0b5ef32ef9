namespace RocketAspire.Client.Liveness;

/// <summary>
/// Lets the steps of a start run one after the other until one is slow. The rest then run together, so that they wait for a silent node
/// only once. The caller awaits all steps at the end.
/// </summary>
internal sealed class StartSequence
{
    private volatile bool _isSlow;

    /// <summary>Completes when the next step may begin. It doesn't throw the step's exception.</summary>
    public async Task WaitAsync(Task step, TimeSpan requestTimeout, CancellationToken cancellationToken)
    {
        if (_isSlow) return;
        await step.WaitAsync(requestTimeout * 0.8, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!step.IsCompleted) _isSlow = true;
    }
}
