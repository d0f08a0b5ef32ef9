using RocketAspire.Client.Messages;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Telemetry;

internal enum SendKind : byte
{
    Normal,
    Batch,
    Oneway,
    Transaction,
    Request,
    Reply,
}

/// <summary>One observed send. <see cref="Items"/> stores the observers' own data.</summary>
/// <param name="Group">The producer group, including its namespace.</param>
/// <param name="Namespace">The namespace of topic and group; empty: none.</param>
internal sealed record SendObservation(string Group, string Namespace, string ClientId, SendKind Kind, OutgoingMessage Message)
{
    /// <summary>The broker of the last attempt as <c>ip:port</c>.</summary>
    public string? BrokerAddress { get; set; }

    /// <summary>The region that the broker's answer names.</summary>
    public string? Region { get; private set; }

    /// <summary>"false": the broker's answer turns message traces off.</summary>
    public string? TraceSwitch { get; private set; }

    public int Attempts { get; set; }

    /// <summary>Null unless a span records the send.</summary>
    public AttemptEvents? Events { get; set; }

    public TimeSpan Took { get; set; }

    public SendResult? Result { get; set; }

    public Exception? Error { get; set; }

    public Dictionary<object, object?> Items { get; } = [];

    public void Answered(ExtFields fields) =>
        (Region, TraceSwitch) = (fields[MessageProperties.MsgRegion], fields[MessageProperties.TraceSwitch]);
}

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

/// <param name="Group">The consumer group, including its namespace.</param>
/// <param name="Namespace">The namespace of topic and group; empty: none.</param>
/// <param name="Messages">At least one message; all come from one queue.</param>
internal sealed record ReceiveObservation(
    string Group, string Namespace, string ClientId, string? BrokerAddress, IReadOnlyList<RocketMQReceivedMessage> Messages, TimeSpan Took)
{
    /// <summary>The number of messages that the reader has got so far.</summary>
    public int Read { get; set; }
}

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
