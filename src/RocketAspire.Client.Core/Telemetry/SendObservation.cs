using RocketAspire.Client.Messages;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Telemetry;

/// <summary>One observed send. <see cref="Items"/> stores the observers' own data.</summary>
internal sealed class SendObservation(string group, string clientId, SendKind kind, OutgoingMessage message)
{
    /// <summary>The producer group, including its namespace.</summary>
    public string Group { get; } = group;

    /// <summary>The namespace of topic and group; empty: none.</summary>
    public string Namespace { get; init; } = "";

    public string ClientId { get; } = clientId;

    public SendKind Kind { get; } = kind;

    public OutgoingMessage Message { get; } = message;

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
