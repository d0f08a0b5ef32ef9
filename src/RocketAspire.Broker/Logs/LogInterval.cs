namespace RocketAspire.Broker.Logs;

/// <summary>Limits a warning to one per interval. Under load, one for each message would fill the disk and hide other lines.</summary>
internal sealed class LogInterval(TimeProvider time, TimeSpan interval)
{
    private readonly Lock _gate = new();
    private long? _last;
    private long _leftOut;

    /// <param name="leftOut">How many warnings were left out since the last one.</param>
    public bool TryBegin(out long leftOut)
    {
        lock (_gate)
        {
            leftOut = _leftOut;
            if (_last is { } last && time.GetElapsedTime(last) < interval)
            {
                _leftOut++;
                return false;
            }

            (_last, _leftOut) = (time.GetTimestamp(), 0);
            return true;
        }
    }
}
