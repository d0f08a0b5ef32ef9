namespace RocketAspire.Client.Telemetry;

internal sealed class ReceiveObservation(
    string group, string clientId, IReadOnlyList<RocketMQReceivedMessage> messages, TimeSpan took)
{
    /// <summary>The consumer group, including its namespace.</summary>
    public string Group { get; } = group;

    /// <summary>The namespace of topic and group; empty: none.</summary>
    public string Namespace { get; init; } = "";

    public string ClientId { get; } = clientId;

    public string? BrokerAddress { get; init; }

    /// <summary>At least one message; all come from one queue.</summary>
    public IReadOnlyList<RocketMQReceivedMessage> Messages { get; } = messages;

    public TimeSpan Took { get; } = took;

    /// <summary>The number of messages that the reader has got so far.</summary>
    public int Read { get; set; }
}
