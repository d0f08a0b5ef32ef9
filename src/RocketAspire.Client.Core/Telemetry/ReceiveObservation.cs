namespace RocketAspire.Client.Telemetry;

/// <summary>Messages of one queue that a reader has received.</summary>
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

    /// <summary>How long the reader waited for them.</summary>
    public TimeSpan Took { get; } = took;

    /// <summary>The number of messages that the reader has got so far.</summary>
    public int Read { get; set; }
}
