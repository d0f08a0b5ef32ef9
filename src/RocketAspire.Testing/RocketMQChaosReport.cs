namespace RocketAspire.Testing;

/// <summary>What a service has survived.</summary>
/// <param name="Seeds">How many runs with faults passed.</param>
/// <param name="Fired">How often each fault had its effect. A fault that found no message is missing.</param>
public sealed record RocketMQChaosReport(int Seeds, IReadOnlyDictionary<RocketMQFaults, int> Fired)
{
    /// <summary>How many faults the seeds had planned, including those that didn't fire.</summary>
    public int Planned { get; init; }

    /// <summary>Which faults reached which service and message type.</summary>
    public IReadOnlyList<RocketMQChaosReach> Reached { get; init; } = [];

    /// <summary>One sentence for each case about which the test says nothing.</summary>
    public IReadOnlyList<string> NeverTried { get; init; } = [];

    public override string ToString() => string.Join(
        Environment.NewLine,
        [
            $"{Seeds} seeds passed with these faults: {string.Join(", ", Fired.Select(static pair => $"{pair.Key} {pair.Value}"))}",
            .. Reached.Count == 0 ? [] : (string[])[$"{Fired.Values.Sum()} of {Planned} planned faults fired:"],
            .. Reached.GroupBy(static one => (one.Service, one.MessageType)).Select(static flow =>
                $"  {flow.Key.Service}, {flow.Key.MessageType}: "
                + $"{string.Join(", ", flow.Select(static one => $"{one.Fault} {one.Count}"))}"),
            .. NeverTried.Count == 0 ? [] : (string[])["Never tried:"],
            .. NeverTried.Select(static line => "  " + line),
        ]);
}

/// <summary>How often one fault hit one type of message in one service.</summary>
/// <param name="Service">The service that sent or received the messages. Others are named by their group, or as "the test".</param>
/// <param name="MessageType">The topic with its tag, as in <c>Orders:paid</c>, or a call of the test, as in <c>POST /orders</c>.</param>
public sealed record RocketMQChaosReach(string Service, string MessageType, RocketMQFaults Fault, int Count);
