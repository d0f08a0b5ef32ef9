namespace RocketAspire.Client.Telemetry;

/// <param name="Group">The consumer group, including its namespace.</param>
/// <param name="Namespace">The namespace of topic and group; empty: none.</param>
/// <param name="Messages">At least one message; all come from one queue.</param>
internal sealed record DeliveryObservation(
    string Group, string Namespace, string ClientId, string? BrokerAddress, IReadOnlyList<RocketMQReceivedMessage> Messages)
{
    public MessageModel Model { get; init; }

    /// <summary>Set after the call: the handler's result, or the result that stands for its exception.</summary>
    public ConsumeResult Result { get; set; }

    public Exception? Error { get; set; }

    public TimeSpan Took { get; set; }

    public Dictionary<object, object?> Items { get; } = [];
}
