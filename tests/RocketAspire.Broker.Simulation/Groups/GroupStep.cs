namespace RocketAspire.Broker.Simulation.Groups;

internal enum OutageKind
{
    Stop,
    Kill,
    CutPower,

    /// <summary>The slave lags, the master loses its disk, and an operator gives it the slave's store.</summary>
    PromoteSlave,

    /// <summary>The slave lags, and the master starts with an empty disk and copies the slave's log by itself.</summary>
    EmptyDisk,
}

/// <summary>One action of a deployment, an operator or fate. Messages are sent all the while.</summary>
internal abstract record GroupStep
{
    public sealed record Wait(int DurationMs) : GroupStep;

    public sealed record StartMember : GroupStep;

    /// <param name="Index">Counts the running members, from the oldest.</param>
    public sealed record StopMember(int Index) : GroupStep;

    public sealed record BeginOutage(string Broker, OutageKind Kind) : GroupStep;

    /// <param name="Burst">So many messages arrive at once, and take the offsets of lost ones before a member notices the loss.</param>
    public sealed record EndOutage(string Broker, int Burst) : GroupStep;
}
