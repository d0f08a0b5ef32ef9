namespace RocketAspire.Client;

/// <summary>Thrown when a receiver can't reach the broker that a call needs. The inner exception names the broker.</summary>
public sealed class RocketMQBrokersUnavailableException(Exception reason)
    : RocketMQException($"no broker answered the receiver: {reason.Message}", reason)
{
    public override bool IsTransient => true;

    public override string Advice => "try again; a message that stays unsettled comes again after its invisible time";
}
