using RocketAspire.Testing.Injection;

namespace RocketAspire.Testing.Chaos;

/// <summary>Names the faults that no seed can draw, for the whole test, for one service, or for one type of message.</summary>
/// <param name="possible">Each fault that has a place in the test, with each service that it would reach.</param>
internal sealed class CoverageGaps(ReferenceRun reference, RocketMQFaults allowed, List<(string Service, PlannedFault Fault)> possible)
{
    private static readonly FaultKind[] OfEachService = [FaultKind.CrashBeforeSend, FaultKind.CrashBeforeCommit, FaultKind.FailedCommit];
    private static readonly FaultKind[] OfEachConsumer = [FaultKind.TwoInstances, FaultKind.StopInHandler, FaultKind.LateDuplicate];

    public IEnumerable<string> Describe() => [.. OfHandlers(), .. OfServices(), .. OfTest()];

    private IEnumerable<string> OfTest() =>
        from kind in Enum.GetValues<FaultKind>().DistinctBy(FaultKinds.MainFamily)
        where !IsPossible(kind)
        select allowed.HasFlag(kind.MainFamily())
            ? $"{kind.MainFamily()} needs {kind.Needs()}."
            : $"{kind.MainFamily()} is not among the Faults of the options.";

    private IEnumerable<string> OfServices() =>
        from service in reference.ServiceNames
        from kind in reference.Services.ContainsValue(service) ? OfEachConsumer.Concat(OfEachService) : OfEachService
        where IsPossible(kind) && !IsPossible(kind, service)
        select $"{service}: {kind.MainFamily()} needs {kind.Needs()}.";

    /// <summary>A service can use EF Core in one handler, and other data access in the next.</summary>
    private IEnumerable<string> OfHandlers()
    {
        const FaultKind Commit = FaultKind.CrashBeforeCommit;
        var handled =
            from message in reference.Messages
            from receiver in message.Receivers
            where receiver.Value
            select (Service: reference.ServiceOf(receiver.Key), message.ReportedType);
        var committing = possible.Where(static one => one.Fault.Kind.MainFamily() == Commit.MainFamily())
            .Select(static one => (one.Service, one.Fault.Known.ReportedType));
        return handled.Except(committing).Where(flow => IsPossible(Commit, flow.Service))
            .Select(static flow => $"{flow.Service}, {flow.ReportedType}: its handler has no commit of EF Core and no RocketMQCrashPoint.")
            .Order(StringComparer.Ordinal);
    }

    /// <param name="service">Null: in any service.</param>
    private bool IsPossible(FaultKind kind, string? service = null) =>
        possible.Exists(one => one.Fault.Kind.MainFamily() == kind.MainFamily() && (service is null || one.Service == service));
}
