using System.Collections.Concurrent;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.Liveness;

/// <summary>
/// Lets the steps of a start run one after the other until one is slow. The next ones then run beside it, so that they wait for a silent
/// node only once.
/// </summary>
/// <remarks>Hosted members and CAP's topics start so, because each would otherwise cost a timeout.</remarks>
internal sealed class StartSequence
{
    private readonly ConcurrentQueue<Task> _running = [];

    /// <summary>Completes when the next step may begin. Throws the failure of a step that wasn't slow.</summary>
    public async Task AddAsync(Task step, TimeSpan requestTimeout, CancellationToken cancellationToken)
    {
        if (_running.All(static earlier => earlier.IsCompletedSuccessfully))
        {
            await step.WaitAsync(requestTimeout * 0.8, SystemClock.Current, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (step.IsCompleted) await step.ConfigureAwait(false);
        }

        _running.Enqueue(step);
    }

    public Task EndAsync(CancellationToken cancellationToken) => Task.WhenAll(_running).WaitAsync(cancellationToken);
}
