global using static RocketAspire.TestSupport.TestToken;

namespace RocketAspire.TestSupport;

public static class TestToken
{
    public static CancellationToken Ct => TestContext.Current.CancellationToken;

    /// <summary>The test's token, which also ends after this time.</summary>
    public static CancellationToken Limited(TimeSpan limit)
    {
        var source = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        source.CancelAfter(limit);
        return source.Token;
    }
}
