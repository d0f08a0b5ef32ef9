using RocketAspire.Client.Messages;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Telemetry;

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
