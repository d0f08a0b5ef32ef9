using RocketAspire.Testing.Injection;

namespace RocketAspire.Testing.Chaos;

/// <summary>Writes the failures of a chaos test.</summary>
internal static class Verdict
{
    private const int MaxHistory = 40;

    /// <param name="isComplete">Whether each fault of the smallest run was tried without.</param>
    public static RocketMQChaosException Of(int seed, RunOutcome first, RunOutcome smallest, bool isComplete)
    {
        var (failure, faults) = (smallest.Failure!, smallest.Fired.ConvertAll(static one => one.Armed));
        List<string> lines = [$"Seed {seed} fails: {failure.Message}", ""];
        if (faults.Count == 0)
        {
            lines.Add("It also fails when no fault fires, although the first run passed. So the result depends on timing, on chance, or on "
                + "state that the runs share. Create the state inside the test, and compare sorted values without times or generated ids.");
        }
        else
        {
            var size = $"{faults.Count} of the {first.Fired.Count} that fired";
            lines.Add(isComplete ? $"A smallest set of faults that still fails has {size}:" : $"These faults still fail, {size}:");
            lines.AddRange(faults.Select(
                static fault => $"  {MainFamily(fault.Kind)} of {fault.Message}: {fault.Effect ?? "it began, but was cut short"}"));
            foreach (var message in faults.Select(static fault => fault.Message!).Distinct())
            {
                lines.AddRange(["", $"History of {message}:", .. message.History.Take(MaxHistory).Select(static line => "  " + line)]);
                if (message.History.Count > MaxHistory) lines.Add($"  and {message.History.Count - MaxHistory} more events");
            }
        }

        lines.AddRange([
            "",
            $"To repeat it, set the environment variable {RocketMQChaos.SeedVariable}={seed}, "
                + $"or the options FirstSeed = {seed}, Seeds = 1. A seed repeats the faults, but not the order of the service's threads.",
        ]);
        return new(string.Join(Environment.NewLine, lines), failure)
        {
            Seed = seed,
            Faults = faults.Aggregate(RocketMQFaults.None, static (all, fault) => all | fault.Kind.Family()),
        };
    }

    public static RocketMQChaosException NoFault(RocketMQFaults allowed, ReferenceRun reference)
    {
        var needs = Enum.GetValues<FaultKind>().Where(kind => allowed.HasFlag(kind.Family())).DistinctBy(MainFamily)
            .Select(static kind => $"{Environment.NewLine}  {MainFamily(kind)} needs {kind.Needs()}.");
        return new($"No fault fired, so the test proves nothing. The run without faults had {reference.Messages.Count} messages, "
            + $"and the options allow these faults: {allowed}.{string.Concat(needs)}");
    }

    public static RocketMQFaults MainFamily(FaultKind kind) =>
        kind == FaultKind.LostEndAndRestart ? RocketMQFaults.LostTransactionEnd : kind.Family();
}
