using System.Diagnostics;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Clusters.Readiness;

/// <summary>A leader's report of its election, which keeps ageing after it has arrived.</summary>
internal sealed class ReportedTakeover(Takeover takeover)
{
    private readonly long _reportedAt = Stopwatch.GetTimestamp();

    public Takeover AsOfNow => takeover with { Age = takeover.Age + Stopwatch.GetElapsedTime(_reportedAt) };
}
