using RocketAspire.Testing.Injection;

namespace RocketAspire.Testing.Chaos;

internal static class Verdict
{
    private const int MaxHistory = 40;

    /// <param name="isComplete">Whether each fault of the smallest run was tried without.</param>
    /// <param name="isReliable">Whether these faults have failed in each further run.</param>
    public static RocketMQChaosException Of(int seed, RunOutcome first, RunOutcome smallest, bool isComplete, bool isReliable)
    {
        var (failure, faults) = (smallest.Failure!, smallest.Fired);
        var size = $"{faults.Count} of the {first.Fired.Count} that fired";
        List<string> lines =
        [
            $"Seed {seed} fails: {failure.Message}", "",
            isComplete ? $"A smallest set of faults that still fails has {size}:" : $"These faults still fail, {size}:",
            .. faults.Select(static one =>
                $"  {one.Planned.Kind.MainFamily()} of {Describe(one)}: {one.Armed.Effect ?? "it began, but was cut short"}"),
        ];
        foreach (var one in faults.DistinctBy(static one => one.Armed.Message))
        {
            var history = one.Armed.Message!.History;
            lines.AddRange(["", $"History of {Describe(one)}:", .. history.Take(MaxHistory).Select(static line => "  " + line)]);
            if (history.Count > MaxHistory) lines.Add($"  and {history.Count - MaxHistory} more events");
        }

        var replay = faults.ConvertAll(static one => one.Planned.ToString());
        lines.AddRange([
            "",
            $"To repeat it, set the environment variable {RocketMQChaos.SeedVariable}={seed}, "
                + $"or the options FirstSeed = {seed}, Seeds = 1. A seed repeats the faults, but not the order of the service's threads.",
            "For a regression test with only these faults, add this to the options:",
            $"  Replay = [{string.Join(", ", replay.Select(Literal))}],",
        ]);
        if (faults.Exists(static one => one.Planned.Kind == FaultKind.FailedCommit))
            lines.Add("Any commit can fail, as in a deadlock. To test without this fault, set Faults = ~RocketMQFaults.FailedCommit.");
        if (faults.Exists(static one => one.Planned.Kind == FaultKind.UnacknowledgedSend))
            lines.Add("An unacknowledged send must fail its caller. Leave ThrowIfUnacknowledged on and pass its exception on.");
        if (!isReliable)
            lines.Add("These faults fail only in some runs, so the bug also needs a race in the service. Run that test several times.");
        return new(string.Join(Environment.NewLine, lines), failure)
        {
            Seed = seed,
            Faults = faults.Aggregate(RocketMQFaults.None, static (all, one) => all | one.Planned.Kind.Family()),
            Replay = replay,
        };
    }

    public static RocketMQChaosException NotRepeatable(int seed, Exception failure) => new(
        $"The run without faults isn't repeatable. Seed {seed} has failed. It also fails when no fault fires, although the first run "
        + $"passed, and either result can be the wrong one: {failure.Message}{Environment.NewLine}{Environment.NewLine}"
        + "So the result depends on a race in the service, on chance, or on state that the runs or the instances share, such as a static "
        + "field. Create the state inside the test, and compare sorted values without times or generated ids.",
        failure)
    { Seed = seed };

    public static RocketMQChaosException UnknownFault(string text, IEnumerable<PlannedFault> possible)
    {
        var similar = possible.Select(static fault => fault.ToString()).OrderByDescending(other => text.AsSpan().CommonPrefixLength(other))
            .Take(3).Select(static other => $"{Environment.NewLine}  {Literal(other)}");
        return new($"The run without faults has no place for the fault {Literal(text)} of Replay. Check its spelling. "
            + $"If the test or the service has changed, choose another fault, such as:{string.Concat(similar)}");
    }

    public static RocketMQChaosException NoFault(RocketMQFaults allowed, ReferenceRun reference)
    {
        var needs = Enum.GetValues<FaultKind>().Where(kind => allowed.HasFlag(kind.Family())).DistinctBy(FaultKinds.MainFamily)
            .Select(static kind => $"{Environment.NewLine}  {kind.MainFamily()} needs {kind.Needs()}.");
        var count = reference.Messages.Count(static message => message.IsSent);
        return new($"No fault fired, so the test proves nothing. The run without faults had {count} messages, "
            + $"and the options allow these faults: {allowed.Names()}.{string.Concat(needs)}");
    }

    private static string Describe((PlannedFault Planned, MessageFault Armed) fault) => fault.Armed.Message!.Describe(fault.Planned.Number);

    private static string Literal(string text) =>
        $"\"{text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";
}
