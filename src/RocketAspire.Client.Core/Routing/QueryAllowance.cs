namespace RocketAspire.Client.Routing;

internal sealed class QueryAllowance(int queries, TimeSpan period, TimeProvider time)
{
    private readonly Lock _gate = new();
    private long _periodBegan = time.GetTimestamp();
    private int _taken;

    public bool TryTake()
    {
        lock (_gate)
        {
            if (time.GetElapsedTime(_periodBegan) >= period) (_periodBegan, _taken) = (time.GetTimestamp(), 0);
            return ++_taken <= queries;
        }
    }
}
