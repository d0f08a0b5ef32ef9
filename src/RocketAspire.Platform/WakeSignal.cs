using System.Threading.Channels;

namespace RocketAspire.Platform;

/// <summary>Wakes one loop. A signal that comes while the loop works ends its next wait.</summary>
internal sealed class WakeSignal(TimeProvider time)
{
    private readonly Channel<bool> _signals = Channel.CreateBounded<bool>(1);

    public void Set() => _signals.Writer.TryWrite(true);

    public async Task WaitAsync(TimeSpan atMost, CancellationToken cancellationToken)
    {
        using var timer = time.CreateTimer(_ => Set(), null, atMost, Timeout.InfiniteTimeSpan);
        await _signals.Reader.ReadAsync(cancellationToken).ConfigureAwait(false);
    }
}
