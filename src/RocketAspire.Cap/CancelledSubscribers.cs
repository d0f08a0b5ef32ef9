using DotNetCore.CAP.Internal;

namespace RocketAspire.Cap;

/// <summary>
/// Makes a subscriber's cancellation, such as the timeout of an HTTP request, a failure that CAP retries. CAP swallows each
/// <see cref="OperationCanceledException"/>, and records the event as succeeded.
/// </summary>
internal sealed class CancelledSubscribers(ISubscribeInvoker inner) : ISubscribeInvoker
{
    public async Task<ConsumerExecutedResult> InvokeAsync(ConsumerContext context, CancellationToken cancellationToken = default)
    {
        try
        {
            return await inner.InvokeAsync(context, cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException e)
        {
            throw new InvalidOperationException($"the subscriber was cancelled before it finished: {e.Message}", e);
        }
    }
}
