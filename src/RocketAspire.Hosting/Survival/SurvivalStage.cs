namespace RocketAspire.Hosting.Survival;

/// <summary>The parts that the rounds of one check work with.</summary>
internal sealed record SurvivalStage(
    SurvivalScope Scope, TestedServices Services, TestedBrokers Brokers, OrderTraffic Traffic, OrderLedger Ledger, DeliveryHold Hold)
{
    /// <summary>Ends each fault that a round has begun. It changes nothing in an application that runs.</summary>
    public async Task RestoreAsync()
    {
        await Services.ResumeAsync().ConfigureAwait(false);
        await Brokers.StartAllAsync().ConfigureAwait(false);
        await Hold.ReleaseAsync(Scope.Stopping).ConfigureAwait(false);
        await Services.UntilRunningAsync(Scope.Stopping).ConfigureAwait(false);
    }
}

/// <summary>What a round has done, for the verdict on it.</summary>
/// <param name="Story">The round in one sentence.</param>
internal sealed record RoundFacts(FailoverRounds Round, string Story)
{
    /// <summary>The errors of processes that the round has killed. Aspire drops their logs.</summary>
    public string EarlierErrors { get; init; } = "";

    /// <summary>Why the round's fault is still at work; null when it is over.</summary>
    public Func<CancellationToken, Task<string?>> WhyUnfinished { get; init; } = static _ => Task.FromResult<string?>(null);

    /// <summary>The masters that acknowledged a message while their slaves were down.</summary>
    public IReadOnlyList<string> LoneMasters { get; init; } = [];
}
