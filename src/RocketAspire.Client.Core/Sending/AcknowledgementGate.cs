using System.Collections.Concurrent;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Telemetry;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Sending;

/// <summary>
/// Keeps messages from a broker group that has stopped acknowledging. A master stores what it doesn't acknowledge, so each repetition by a
/// relay or a caller would become another copy for as long as the slave is away.
/// </summary>
/// <remarks>
/// The gate of a group closes after some attempts in a row that may have stored a message without an acknowledgement. A send then first
/// tries a <see cref="Probe"/>, and the gate opens when the broker acknowledges that.
/// </remarks>
internal sealed class AcknowledgementGate(RocketMQProducerOptions options)
{
    // A single lost answer says nothing about the broker.
    private const int DoubtsThatClose = 3;

    // Apache's 5.x brokers fail without a body.
    private static readonly byte[] ProbeBody = new byte[1];

    private readonly ConcurrentDictionary<string, int> _doubts = new(StringComparer.Ordinal);

    /// <summary>A record that a broker flushes and replicates like a message, but puts into no queue and no index.</summary>
    /// <remarks>
    /// Brokers treat each record with the flag of a rolled back transaction in this way. The probe needs only the right to send to the
    /// message's topic, and has the message's type, which a proxy checks. A compacted topic, and a Lite topic behind a proxy, refuse it,
    /// so their copies have no bound. Source:
    /// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/store/src/main/java/org/apache/rocketmq/store/DefaultMessageStore.java
    /// </remarks>
    public static OutgoingMessage Probe(OutgoingMessage message)
    {
        var first = message.Messages[0];
        List<KeyValuePair<string, string>> properties = [new(MessageProperties.Wait, "true")];
        properties.AddRange(message.Properties.Where(static one => one.Key is MessageProperties.ShardingKey or MessageProperties.Priority));
        var isDelayed = first.DelayLevel is not null || first.DeliverAt is not null || first.DeliverAfter is not null;
        if (isDelayed) properties.Add(new(MessageProperties.Delay, "1"));
        return new()
        {
            Topic = message.Topic,
            Id = message.Id,
            Body = ProbeBody,
            Properties = properties,
            SysFlag = MessageSysFlag.TransactionRollback,
        };
    }

    public static bool DemandsAcknowledgement(SendKind kind, RocketMQProducerOptions options) => kind switch
    {
        // The reply to a request proves its delivery.
        SendKind.Oneway or SendKind.Request => false,
        // A commit must not stand for a message that can be lost.
        SendKind.Transaction => true,
        _ => options.ThrowIfUnacknowledged,
    };

    public bool IsClosed(string brokerName, OutgoingMessage message, SendKind kind) =>
        _doubts.TryGetValue(brokerName, out var doubts) && doubts >= DoubtsThatClose && Concerns(message, kind);

    /// <summary>The attempt may have stored the message, and wasn't acknowledged.</summary>
    public void Doubted(string brokerName, OutgoingMessage message, SendKind kind)
    {
        if (Concerns(message, kind)) _doubts.AddOrUpdate(brokerName, 1, static (_, doubts) => Math.Min(doubts + 1, DoubtsThatClose));
    }

    public void Acknowledged(string brokerName, OutgoingMessage message, SendKind kind)
    {
        if (_doubts.ContainsKey(brokerName) && Concerns(message, kind)) _doubts.TryRemove(brokerName, out _);
    }

    /// <summary>A broker answers a reply without waiting for its slave, so that answer proves nothing.</summary>
    private bool Concerns(OutgoingMessage message, SendKind kind) =>
        kind != SendKind.Reply && DemandsAcknowledgement(kind, options) && message.Messages is [{ WaitUntilStored: true }, ..];
}
