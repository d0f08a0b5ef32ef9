using RocketAspire.Testing.Injection;

namespace RocketAspire.Testing;

/// <summary>The result of a chaos test that passed: which faults the services survived, and which cases weren't tried.</summary>
/// <param name="Seeds">How many seeds passed.</param>
/// <param name="Fired">How many times each fault fired. A fault that never fired has no entry.</param>
public sealed record RocketMQChaosReport(int Seeds, IReadOnlyDictionary<RocketMQFaults, int> Fired)
{
    /// <summary>How many faults the seeds had planned, including those that didn't fire.</summary>
    public int Planned { get; init; }

    /// <summary>The faults that <see cref="RocketMQChaosOptions.Faults"/> excluded. With the default options, there are none.</summary>
    public RocketMQFaults LeftOut { get; init; }

    /// <summary>How often each fault hit each service and message type.</summary>
    public IReadOnlyList<RocketMQChaosReach> Reached { get; init; } = [];

    /// <summary>The gaps in the test's coverage, with one sentence for each case that no run tried.</summary>
    public IReadOnlyList<string> NeverTried { get; init; } = [];

    /// <summary>Formats the report as several lines for the test's output.</summary>
    public override string ToString() => string.Join(
        Environment.NewLine,
        [
            $"{Seeds} seeds passed with these faults: {string.Join(", ", Fired.Select(static pair => $"{pair.Key} {pair.Value}"))}",
            .. LeftOut == RocketMQFaults.None ? [] : (string[])[$"NOT TESTED, because Faults leaves them out: {LeftOut.Names()}"],
            .. Reached.Count == 0 ? [] : (string[])[$"{Fired.Values.Sum()} of {Planned} planned faults fired:"],
            .. Reached.GroupBy(static one => (one.Service, one.MessageType)).Select(static flow =>
                $"  {flow.Key.Service}, {flow.Key.MessageType}: "
                + $"{string.Join(", ", flow.Select(static one => $"{one.Fault} {one.Count}"))}"),
            .. NeverTried.Count == 0 ? [] : (string[])["Never tried:"],
            .. NeverTried.Select(static line => "  " + line),
        ]);
}

/// <summary>Counts how often one fault hit one type of message in one service.</summary>
/// <param name="Service">
/// The service that sent or received the messages. Any other consumer appears as "group" and its group's name, and any other sender as
/// "the test" or "another client".
/// </param>
/// <param name="MessageType">
/// The topic and tag, such as <c>Orders:paid</c>, or a call of the test, such as <c>POST /orders</c>. If a message property distinguishes
/// several types, its value follows, as in <c>Events (OrderPaid)</c>.
/// </param>
/// <param name="Fault">The fault that fired.</param>
/// <param name="Count">How many times it fired.</param>
public sealed record RocketMQChaosReach(string Service, string MessageType, RocketMQFaults Fault, int Count);
