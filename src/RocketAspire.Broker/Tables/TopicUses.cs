namespace RocketAspire.Broker.Tables;

/// <summary>Lets a deletion wait for the requests that have found the topic in the table and may still note progress in it.</summary>
internal sealed class TopicUses
{
    // New uses count in one half while a deletion waits for the other, so that steady traffic can't starve it.
    private readonly int[] _running = new int[2];
    private int _half;

    /// <summary>Call before the look at the topic table.</summary>
    public Use Begin()
    {
        var half = Volatile.Read(ref _half);
        Interlocked.Increment(ref _running[half]);
        return new(_running, half);
    }

    /// <summary>Completes when all uses have ended that began before the call. A use waits for neither a timer nor another node.</summary>
    public async Task DrainAsync()
    {
        for (var half = 0; half < _running.Length; half++)
        {
            Interlocked.Exchange(ref _half, 1 - half);
            while (Volatile.Read(ref _running[half]) > 0) await Task.Delay(1).ConfigureAwait(false);
        }
    }

    public readonly struct Use(int[] running, int half) : IDisposable
    {
        public void Dispose() => Interlocked.Decrement(ref running[half]);
    }
}
