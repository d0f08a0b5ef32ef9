using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>A handler that ignores its cancellation and succeeds only after the test has released it.</summary>
/// <param name="received">Gets each message after the release.</param>
internal sealed class HeldHandler(Received? received = null)
{
    private readonly TaskCompletionSource _entered = new();
    private readonly TaskCompletionSource _released = new();

    public Task Entered => _entered.Task;

    public void Release() => _released.SetResult();

    public async ValueTask<ConsumeResult> HandleAsync(RocketMQReceivedMessage message, CancellationToken cancellationToken)
    {
        _entered.TrySetResult();
        await _released.Task.WaitAsync(Eventually.LongestHold, CancellationToken.None);
        return received?.Add(message) ?? ConsumeResult.Success;
    }
}
