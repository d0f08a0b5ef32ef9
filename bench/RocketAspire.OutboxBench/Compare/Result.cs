using RocketAspire.OutboxBench.Services;

namespace RocketAspire.OutboxBench.Compare;

/// <summary>A contestant's measurements from all rounds.</summary>
internal sealed class Result(Library library, Setup setup)
{
    public Setup Setup => setup;

    public List<double> Rates { get; } = [];

    public List<double> LatenciesMs { get; } = [];

    public double Rate => Quantile(Rates, 0.5);

    public double MedianMs => Quantile(LatenciesMs, 0.5);

    public double P99Ms => Quantile(LatenciesMs, 0.99);

    public bool IsWolverine => library is Library.Wolverine or Library.WolverineForThroughput or Library.WolverineForLatency;

    public string Title => library switch
    {
        Library.BareCommits => "the two commits alone",
        Library.Ours => "RocketAspire",
        Library.OursWithBatches => "RocketAspire, batch handler",
        Library.Wolverine => "Wolverine, defaults",
        Library.WolverineForThroughput => "Wolverine, tuned for throughput",
        _ => "Wolverine, tuned for latency",
    };

    public string SetupTitle => setup switch
    {
        Setup.Plain => "plain",
        Setup.Pooled => "pooled",
        _ => "three instances",
    };

    private static double Quantile(List<double> values, double share) => values.Order().ElementAt((int)(share * values.Count));
}
