using RocketAspire.Testing.Injection;

namespace RocketAspire.Testing.Chaos;

internal sealed class FaultCoverage(ReferenceRun reference, SeededFaults possible, RocketMQFaults allowed)
{
    private readonly List<PlannedFault> _fired = [];
    private int _seeds;
    private int _planned;

    public bool IsEmpty => _fired.Count == 0;

    public void AddSeed(int planned, RunOutcome outcome)
    {
        _seeds++;
        _planned += planned;
        _fired.AddRange(outcome.Fired.Where(static one => one.Armed.Effect is not null).Select(static one => one.Planned));
    }

    public RocketMQChaosReport ToReport()
    {
        var byFamily = _fired.CountBy(static fault => fault.Kind.MainFamily()).ToDictionary();
        return new(_seeds, new SortedDictionary<RocketMQFaults, int>(byFamily))
        {
            Planned = _planned,
            LeftOut = RocketMQFaults.All & ~allowed,
            Reached = [.. Count(_fired)],
            NeverTried = [.. Missed(), .. Spared(), .. Unused(), .. Impossible()],
        };
    }

    private IEnumerable<RocketMQChaosReach> Count(IEnumerable<PlannedFault> faults) => faults
        .SelectMany(
            ServicesOf, static (fault, service) => (Service: service, Type: fault.Known.ReportedType, Family: fault.Kind.MainFamily()))
        .CountBy(static key => key)
        .Select(static pair => new RocketMQChaosReach(pair.Key.Service, pair.Key.Type, pair.Key.Family, pair.Value))
        .OrderBy(static one => one.Service, StringComparer.Ordinal).ThenBy(static one => one.MessageType, StringComparer.Ordinal)
        .ThenBy(static one => one.Fault);

    /// <summary>A late duplicate passes no sender.</summary>
    private IEnumerable<string> ServicesOf(PlannedFault fault) =>
        fault.Kind == FaultKind.LateDuplicate ? fault.Known.Receivers.Keys.Select(reference.ServiceOf).Distinct() : [fault.Service];

    private IEnumerable<string> Missed() => Count(possible.All)
        .ExceptBy(Count(_fired).Select(static one => one with { Count = 0 }), static one => one with { Count = 0 })
        .GroupBy(static one => $"{one.Service}, {one.MessageType}")
        .Select(static flow => $"{flow.Key}: no seed hit it with {string.Join(", ", flow.Select(static one => one.Fault))}.");

    private IEnumerable<string> Spared() => Count(possible.Spared).Select(static one =>
        $"{one.Service}, {one.MessageType}: an ordered group receives it, so {one.Fault} hits it only when Faults is that fault alone.");

    private IEnumerable<string> Unused() =>
        from wanted in reference.Subscriptions
        let type = TrackedMessage.TypeOf(wanted.Topic, wanted.Tag)
        where !reference.Messages.Exists(
            message => message.Receivers.ContainsKey(wanted.Group) && (wanted.Tag is null ? message.Topic : message.Type) == type)
        select $"{reference.ServiceOf(wanted.Group)}, {type}: group {wanted.Group} subscribes to it, but the test causes no such message.";

    private IEnumerable<string> Impossible()
    {
        var places = possible.All.Concat(possible.Spared).SelectMany(ServicesOf, static (fault, service) => (service, fault));
        return new CoverageGaps(reference, allowed, [.. places]).Describe();
    }
}
