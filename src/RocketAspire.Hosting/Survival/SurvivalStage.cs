using Aspire.Hosting.ApplicationModel;

namespace RocketAspire.Hosting.Survival;

internal sealed record SurvivalStage(
    SurvivalScope Scope, TestedServices Services, TestedBrokers Brokers, OrderTraffic Traffic, OrderLedger Ledger)
{
    public DeliveryHold Hold { get; } = new(Brokers);

    public AnswerHold Answers { get; } = new(Scope, Brokers);

    public ClientOrigins Origins { get; } = new(Services, Brokers);

    public ServiceRoles Roles => field ??= new(Scope, Services, Origins);

    public BacklogBuilder Backlog => field ??= new(this);

    /// <summary>Ends each fault that a round has begun. It changes nothing in an application that runs.</summary>
    /// <remarks>A step that fails doesn't keep the others from running. The first failure is thrown at the end.</remarks>
    public async Task RestoreAsync()
    {
        Func<Task>[] steps =
        [
            Services.ResumeAsync, Answers.ReleaseAsync, Brokers.StartAllAsync, () => Hold.ReleaseAsync(Scope.Stopping),
            () => Services.UntilRunningAsync(Scope.Stopping),
        ];
        List<Task> done = [];
        foreach (var step in steps)
        {
            done.Add(step());
            await done[^1].ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await Task.WhenAll(done).ConfigureAwait(false);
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

    /// <inheritdoc cref="BacklogBuilder.HasEarlyEffects"/>
    public bool HasEarlyEffects { get; init; }

    /// <summary>The masters that acknowledged a message while their slaves were down.</summary>
    public IReadOnlyList<string> LoneMasters { get; init; } = [];

    public IReadOnlyList<IResource> Crashed { get; init; } = [];

    /// <summary>The group whose service has died right after an acknowledgement.</summary>
    public ActiveGroup? Acknowledged { get; init; }

    /// <summary>Whether other services may have called the crashed one in vain.</summary>
    public bool HasFailedCalls { get; init; }

    /// <summary>The send whose answer a service has died without.</summary>
    public UnansweredSend? Unanswered { get; init; }

    public static RoundFacts OfEarlyEffects(FailoverRounds round) =>
        new(round, "The brokers held all deliveries back.") { HasEarlyEffects = true };
}
