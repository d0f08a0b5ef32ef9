namespace RocketAspire.Testing;

/// <summary>What a service has survived.</summary>
/// <param name="Seeds">How many runs with faults passed.</param>
/// <param name="Fired">How often each fault had its effect. A fault that found no message is missing.</param>
public sealed record RocketMQChaosReport(int Seeds, IReadOnlyDictionary<RocketMQFaults, int> Fired)
{
    public override string ToString() =>
        $"{Seeds} seeds passed with these faults: {string.Join(", ", Fired.Select(static pair => $"{pair.Key} {pair.Value}"))}";
}
