namespace RocketAspire.Client.Telemetry;

/// <param name="Group">The consumer group, including its namespace.</param>
/// <param name="Namespace">The namespace of topic and group; empty: none.</param>
/// <param name="Messages">At least one message; all come from one queue.</param>
internal sealed record ReceiveObservation(
    string Group, string Namespace, string ClientId, string? BrokerAddress, IReadOnlyList<RocketMQReceivedMessage> Messages, TimeSpan Took)
{
    /// <summary>The number of messages that the reader has got so far.</summary>
    public int Read { get; set; }
}
