namespace RocketAspire.Client;

/// <summary>
/// Thrown when a receiver, a lite pull consumer or a recall can't reach the broker that it needs. The inner exception names the broker.
/// </summary>
public sealed class RocketMQBrokersUnavailableException(Exception reason)
    : RocketMQException($"no broker answered: {reason.Message}", reason)
{
    /// <summary>False for the calls of producers and consumers, which have no unsettled messages.</summary>
    internal bool IsOfReceiver { get; init; } = true;

    public override bool IsTransient => true;

    public override bool MayBeStored => !IsOfReceiver && InnerException is not RemotingConnectException;

    public override string Advice => IsOfReceiver
        ? "try again; a message that stays unsettled comes again after its invisible time"
        : "try again, and check that the broker runs";
}
