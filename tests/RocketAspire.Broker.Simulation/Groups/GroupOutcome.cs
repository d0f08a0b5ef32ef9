namespace RocketAspire.Broker.Simulation.Groups;

/// <param name="Owed">The law covers these.</param>
/// <param name="ReceivedAndLost">A member received these, and a master lost them afterwards.</param>
/// <param name="Repeats">Deliveries after the first one.</param>
internal readonly record struct GroupCounts(int Owed, int ReceivedAndLost, int Repeats, int ExcusedBeyondEnd, int ExcusedNoOffsets);

/// <summary>How an episode ended. It has passed when it has no problems.</summary>
internal sealed record GroupOutcome(GroupPlan Plan, IReadOnlyList<string> Problems, IReadOnlyList<string> History, TimeSpan Duration)
{
    public bool HasLostTail { get; init; }

    public GroupCounts Counts { get; init; }

    public bool HasFailed => Problems.Count > 0;

    public string Summary =>
        $"{(HasFailed ? "FAILED" : "passed")} {Plan}: {Duration.TotalSeconds:0} s, {Counts.Owed} owed, "
        + (HasLostTail ? $"{Counts.ReceivedAndLost} received and lost" : "no tail lost")
        + $", {Counts.Repeats} repeats, {Counts.ExcusedBeyondEnd} + {Counts.ExcusedNoOffsets} excused";

    /// <summary>The seed decides the steps but not the order of threads, so a failure brings its own history.</summary>
    public string Report => string.Join(Environment.NewLine, [
        Summary,
        .. Problems.Select(static problem => $"  {problem}"),
        $"again: dotnet run --project tests/RocketAspire.Broker.Simulation -- --group-episode {Plan.Seed}",
        .. History,
    ]);
}
