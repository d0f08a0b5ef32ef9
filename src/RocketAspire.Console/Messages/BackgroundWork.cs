namespace RocketAspire.Console.Messages;

public enum WorkState
{
    Running,
    Done,
    Cancelled,
    Failed,
}

/// <summary>The progress and result of work that runs in the background, and the means to cancel it. Thread-safe.</summary>
public sealed class BackgroundWork : IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private long _done;
    private long _total;
    private long _succeeded;
    private long _skipped;
    private int _state;
    private volatile string? _problem;

    public BackgroundWork() => Token = _stop.Token;

    public WorkState State => (WorkState)Volatile.Read(ref _state);

    public bool IsRunning => State == WorkState.Running;

    public long Done => Interlocked.Read(ref _done);

    /// <summary>0 while the total is unknown.</summary>
    public long Total => Interlocked.Read(ref _total);

    public long Succeeded => Interlocked.Read(ref _succeeded);

    public long Skipped => Interlocked.Read(ref _skipped);

    /// <summary>Why the work failed, or the first problem that it continued after.</summary>
    public string? Problem => _problem;

    public CancellationToken Token { get; }

    /// <summary>0 to 100; null while the total is unknown.</summary>
    public double? Percent => Total > 0 ? Math.Clamp(100.0 * Done / Total, 0, 100) : null;

    public void Advance(long done, long total)
    {
        Interlocked.Exchange(ref _done, done);
        Interlocked.Exchange(ref _total, total);
    }

    public void AddSucceeded() => Interlocked.Increment(ref _succeeded);

    public void AddSkipped() => Interlocked.Increment(ref _skipped);

    /// <summary>Records a problem after which the work continues. Only the first one is kept.</summary>
    public void Note(string problem) => _problem ??= problem;

    public void Cancel()
    {
        try
        {
            _stop.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The page has disposed the work.
        }
    }

    /// <param name="describe">Returns the text for an expected failure; null for an unexpected one, which this method rethrows.</param>
    public async Task RunAsync(Func<CancellationToken, Task> work, Func<Exception, string?> describe)
    {
        try
        {
            await work(Token).ConfigureAwait(false);
            End(WorkState.Done);
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            End(WorkState.Cancelled);
        }
        catch (Exception e) when (describe(e) is { } problem)
        {
            _problem = problem;
            End(WorkState.Failed);
        }
        finally
        {
            if (IsRunning) End(WorkState.Failed);
        }
    }

    public void Dispose()
    {
        Cancel();
        _stop.Dispose();
    }

    private void End(WorkState state) => Volatile.Write(ref _state, (int)state);
}
