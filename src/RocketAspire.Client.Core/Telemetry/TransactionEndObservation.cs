namespace RocketAspire.Client.Telemetry;

/// <param name="Group">The producer group, including its namespace.</param>
/// <param name="Topic">The topic, including its namespace.</param>
/// <param name="MessageId">The id that the producer created.</param>
/// <param name="BrokerAddress">The broker that receives the end, as <c>ip:port</c>.</param>
/// <param name="FromCheck">True when the producer answers a broker's check.</param>
internal sealed record TransactionEndObservation(
    string Group,
    string Topic,
    string MessageId,
    string? Tag,
    IReadOnlyList<string> Keys,
    string BrokerAddress,
    string? TransactionId,
    TransactionState State,
    bool FromCheck
);
