namespace RocketAspire.Samples;

/// <summary>Counts since the start of this instance.</summary>
internal sealed class WorkerCounters
{
    private long _failures;

    public long Failures => Interlocked.Read(ref _failures);

    public void CountFailure() => Interlocked.Increment(ref _failures);
}
