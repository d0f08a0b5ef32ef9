using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Console.Cluster;
using RocketAspire.Operations;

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

    /// <summary>Returns the messages with a key that a topic has from a range of time, and those that wait for the topic.</summary>
    internal Task<Limited<MessageRecord>> FindKeyAsync(RocketMQAdmin reader, string topic, string key, TimeRange range)
    {
        var call = gateway.Context with { Reader = reader };
        var index = new KeyLookup(call, key, isId: false) { Stored = range.At(DateTimeOffset.UtcNow) };
        return index.FindAsync(topic);
    }

    public async IAsyncEnumerable<MessageRecord> ReadAllAsync(TopicScan scan, BackgroundWork work)
    {
        var call = gateway.Context;
        await NoteGapsAsync(call, scan.Topic, work).ConfigureAwait(false);
        var reported = scan with { Progress = progress => work.Advance(progress.Done, progress.Total) };
        await foreach (var record in call.Admin.Messages.ScanAsync(reported, work.Token).ConfigureAwait(false)) yield return record;
    }

    public async IAsyncEnumerable<MessageRecord> ReadSelectedAsync(IReadOnlyCollection<string> offsetIds, BackgroundWork work)
    {
        foreach (var id in offsetIds)
        {
            if (await GetAsync(id, work.Token).ConfigureAwait(false) is { } record) yield return record;
            else work.Note($"{id}: no running broker has this message");
            work.Advance(work.Done + 1, offsetIds.Count);
        }
    }

    /// <summary>A stopped broker group is in no route, so reading a topic doesn't fail for it.</summary>
    internal static async Task NoteGapsAsync(OperationContext call, string topic, BackgroundWork work)
    {
        var holders = await call.Admin.Calls.HoldersAsync(topic, work.Token).ConfigureAwait(false);
        var stopped = holders.Gaps.Where(static gap => gap.IsWholeGroup).Select(static gap => gap.Group).ToList();
        if (stopped.Count > 0) work.Note($"the messages of {string.Join(", ", stopped)} are left out, because no broker there answers");
    }

    public static string TraceAddress(DecodedMessage message) =>
        $"messages/trace?id={Uri.EscapeDataString(message.Id)}&of={Uri.EscapeDataString(message.OriginalTopic)}";

    /// <summary>That of a waiting message names the topic that it waits for, so that the page's form searches there.</summary>
    public static string Address(MessageRow row)
    {
        var topic = MessagePlaces.WaitingTopics.Contains(row.Topic) ? row.RealTopic : row.Topic;
        return $"messages?topic={Uri.EscapeDataString(topic)}&id={row.OffsetId}";
    }
}
