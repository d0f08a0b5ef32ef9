namespace RocketAspire.Samples;

/// <summary>Counts the simulated failures since this instance started.</summary>
internal sealed class WorkerCounters
{
    private long _failures;

    public long Failures => Interlocked.Read(ref _failures);

    public void CountFailure() => Interlocked.Increment(ref _failures);
}
