using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Operations.Health;

/// <summary>Compares a broker's clock with this machine's. The console and <c>doctor</c> both use this rule.</summary>
/// <remarks>RocketMQ has no request for a broker's clock, so the rule adds the start time and the running time that it reports.</remarks>
internal static class ClockRule
{
    /// <summary>A larger difference is reported.</summary>
    public static readonly TimeSpan Noticeable = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Returns the offset that the round trip can't explain, because the broker has read its clock at any moment of it. Null: the answer
    /// has no time, or was too slow to show that the clocks agree.
    /// </summary>
    public static TimeSpan? LeastAhead(IReadOnlyDictionary<string, string> runtime, DateTimeOffset asked, DateTimeOffset answered)
    {
        if (BrokerClock.Of(runtime) is not { } told) return null;
        var least = told > answered ? told - answered : told < asked ? told - asked : TimeSpan.Zero;
        return answered - asked > Noticeable && least.Duration() <= Noticeable ? null : least;
    }
}
