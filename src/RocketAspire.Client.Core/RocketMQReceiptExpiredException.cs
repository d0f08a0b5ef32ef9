namespace RocketAspire.Client;

/// <summary>
/// Thrown when you settle or renew a received message after its invisible time has expired. The group usually receives the message again.
/// If the time expired during the request, the broker may have carried the request out.
/// </summary>
public sealed class RocketMQReceiptExpiredException(string messageId)
    : RocketMQException($"the invisible time of message {messageId} has ended, and the group receives the message again")
{
    /// <summary>The id of the message whose invisible time expired.</summary>
    public string MessageId { get; } = messageId;

    public override string Advice => "renew the message while you work on it, or set a longer InvisibleTime";
}
