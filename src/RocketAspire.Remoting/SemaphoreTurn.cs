namespace RocketAspire.Remoting;

/// <summary>Holds a semaphore until it is disposed of.</summary>
internal readonly struct SemaphoreTurn(SemaphoreSlim semaphore) : IDisposable
{
    public static async ValueTask<SemaphoreTurn> TakeAsync(SemaphoreSlim semaphore, CancellationToken cancellationToken = default)
    {
        await semaphore.WaitAsync(cancellationToken).ConfigureAwait(false);
        return new(semaphore);
    }

    public void Dispose() => semaphore.Release();
}
