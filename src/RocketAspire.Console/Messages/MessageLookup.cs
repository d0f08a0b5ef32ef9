using System.Globalization;
using RocketAspire.Client.Admin;
using RocketAspire.Console.Cluster;
using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Console.Messages;

/// <summary>Finds messages on the brokers of the poller's snapshot, which also knows the groups of brokers that have stopped.</summary>
public sealed class MessageLookup(ClusterGateway gateway, ClusterPoller poller)
{
    /// <summary>Returns the messages with a producer's id, which needs the topic, or with a broker's.</summary>
    internal Task<Limited<MessageRecord>> FindAsync(string? topic, string id, CancellationToken cancellationToken = default) =>
        MessageFinder.FindAsync(gateway.Context with { Token = cancellationToken }, topic, id, address => poller.Current.Groups
            .Where(group => group.Nodes.Any(node => node.IsAt(address))).SelectMany(static group => group.Nodes)
            .Where(static node => node.Health == BrokerHealth.Up).Select(static node => node.Address));

    /// <summary>Returns the message with a broker's id; null when it is missing or the broker belongs to another cluster.</summary>
    public async Task<MessageRecord?> GetAsync(string offsetId, CancellationToken cancellationToken = default) =>
        await FindAsync(null, offsetId, cancellationToken).ConfigureAwait(false) is ([var record], _) ? record : null;

    /// <summary>The address of the page for a message's trace.</summary>
    public static string TraceAddress(DecodedMessage message) =>
        $"messages/trace?id={Uri.EscapeDataString(message.Id)}&of={Uri.EscapeDataString(message.OriginalTopic)}";

    /// <summary>The address of the page for a message.</summary>
    public static string Address(MessageRow row) =>
        string.Create(CultureInfo.InvariantCulture, $"messages?topic={Uri.EscapeDataString(row.Topic)}&id={row.OffsetId}");
}
