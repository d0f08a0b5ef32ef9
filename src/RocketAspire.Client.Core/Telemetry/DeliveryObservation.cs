namespace RocketAspire.Client.Telemetry;

internal sealed class DeliveryObservation(string group, string clientId, IReadOnlyList<RocketMQReceivedMessage> messages)
{
    /// <summary>The consumer group, including its namespace.</summary>
    public string Group { get; } = group;

    /// <summary>The namespace of topic and group; empty: none.</summary>
    public string Namespace { get; init; } = "";

    public MessageModel Model { get; init; }

    public string ClientId { get; } = clientId;

    public string? BrokerAddress { get; init; }

    /// <summary>At least one message; all come from one queue.</summary>
    public IReadOnlyList<RocketMQReceivedMessage> Messages { get; } = messages;

    /// <summary>Set after the call: the handler's result, or the result that stands for its exception.</summary>
    public ConsumeResult Result { get; set; }

    public Exception? Error { get; set; }

    public TimeSpan Took { get; set; }

    public Dictionary<object, object?> Items { get; } = [];
}
