namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>What has happened since the relay last asked. A later value covers the earlier ones.</summary>
internal enum RelayNews
{
    None,

    /// <summary>A commit of messages has begun, so the relay can take its lease meanwhile.</summary>
    Committing,
    Work,
}

/// <summary>Tells the relay of this process about new work. It only saves time: the relay also polls.</summary>
internal sealed class RelaySignal
{
    private readonly Lock _gate = new();
    private volatile TaskCompletionSource _raised = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private RelayNews _news;
    private int _isForHeldRows;

    public void Set(bool forHeldRows = false)
    {
        if (forHeldRows) Volatile.Write(ref _isForHeldRows, 1);
        Raise(RelayNews.Work);
    }

    public void AnnounceCommit() => Raise(RelayNews.Committing);

    /// <summary>The relay reads the table afterwards, so it misses no signal in between.</summary>
    public RelayNews Take()
    {
        lock (_gate)
        {
            var news = _news;
            if (news != RelayNews.None) (_news, _raised) = (RelayNews.None, new(TaskCreationOptions.RunContinuationsAsynchronously));
            return news;
        }
    }

    /// <summary>Returns whether an operator has retried or discarded a message.</summary>
    public bool TakeForHeldRows() => Interlocked.Exchange(ref _isForHeldRows, 0) == 1;

    /// <summary>Ends without an exception, also after the timeout or a cancellation.</summary>
    public async Task WaitAsync(TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken) =>
        await _raised.Task.WaitAsync(timeout, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private void Raise(RelayNews news)
    {
        lock (_gate)
        {
            if (news > _news) _news = news;
            _raised.TrySetResult();
        }
    }
}
