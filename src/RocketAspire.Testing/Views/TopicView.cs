using System.Diagnostics;
using RocketAspire.Broker;
using RocketAspire.Broker.Replication;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;
using RocketAspire.Testing.Injection;

namespace RocketAspire.Testing.Views;

/// <summary>Reads topics where the brokers keep them: without a connection, an account or a trace in statistics.</summary>
/// <param name="ns">The namespace that is removed from the topics of the messages.</param>
internal sealed class TopicView(IReadOnlyList<RocketMQTestBroker> brokers, string? ns)
{
    private const int ReadCount = 1000;
    private const int ReadBytes = 16 * 1024 * 1024;

    private static readonly TimeSpan DispatchTime = TimeSpan.FromMilliseconds(500);

    /// <summary>Of each group the running broker that serves it: its master or leader, else a replica.</summary>
    public IEnumerable<(string Group, EmbeddedBroker Node)> Serving() =>
        from broker in brokers
        let node = broker.Node
        where node is not null
        group node by broker.Group into replicas
        select (replicas.Key, replicas.MaxBy(static node => (Leads(node), node.Store.ConfirmOffset))!);

    /// <summary>Why a part of the messages can't be read; null when each broker group has a node that runs.</summary>
    public string? WhyIncomplete() =>
        brokers.GroupBy(static broker => broker.Group).FirstOrDefault(static group => group.All(static broker => broker.Node is null))
            is { } lost
            ? string.Join(", ", lost.Select(static broker => $"{broker.Name} is {(broker.IsPaused ? "paused" : "stopped")}"))
            : null;

    /// <summary>The topics that applications have created.</summary>
    public IEnumerable<string> Names() => Serving()
        .SelectMany(static serving => serving.Node.Tables.Topics.Names.Where(name => !serving.Node.Tables.Topics.IsSystem(name)))
        .Where(MessageLedger.IsOfApplication).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal);

    public bool Exists(string topic) =>
        Serving().Any(serving => serving.Node.Tables.Topics.Find(topic) is not null || Queues(serving.Node, topic).Any());

    /// <summary>Messages of a topic that consumers can have now.</summary>
    public long Count(string topic) => Serving().Sum(serving => Queues(serving.Node, topic).Sum(static queue => queue.Max - queue.Min));

    /// <summary>All of these messages, in the order in which they were stored.</summary>
    public IReadOnlyList<RocketMQReceivedMessage> Read(string topic) =>
    [
        .. Serving()
            .SelectMany(serving => Queues(serving.Node, topic).SelectMany(
                queue => Records(serving.Node.Store, topic, queue.Id).Select(record => (serving.Group, Record: record))))
            .OrderBy(static found => found.Record.StoreTimestamp).ThenBy(static found => found.Record.PhysicalOffset)
            .Select(found => new RocketMQReceivedMessage(found.Record, found.Group, ns)),
    ];

    /// <summary>Waits until all that the broker has stored is in its queues. False: it isn't after half a second.</summary>
    public static async Task<bool> DispatchAsync(EmbeddedBroker node)
    {
        var (end, started) = (node.Store.MaxPhysicalOffset, Stopwatch.GetTimestamp());
        for (node.Store.CatchUp(); node.Store.DispatchedOffset < end; node.Store.CatchUp())
        {
            if (Stopwatch.GetElapsedTime(started) > DispatchTime) return false;
            await Task.Delay(1).ConfigureAwait(false);
        }

        return true;
    }

    public static bool Leads(EmbeddedBroker node) => node.Replication.Role is not (ReplicationRole.Slave or ReplicationRole.Follower);

    /// <summary>The topic's queues on one broker, with the first and one past the last message that can be read.</summary>
    public static IEnumerable<(int Id, long Min, long Max)> Queues(EmbeddedBroker node, string topic) =>
        node.Store.Queues.Where(queue => queue.Topic == topic).Select(
            queue => (queue.QueueId, Bounds: node.Store.QueueBounds(topic, queue.QueueId)))
            .Select(static queue => (queue.QueueId, queue.Bounds.Min, queue.Bounds.Max));

    /// <summary>A queue's messages from an offset on.</summary>
    public static IEnumerable<MessageRecord> Records(MessageStore store, string topic, int queueId, long from = 0)
    {
        while (store.ReadQueue(topic, queueId, from, ReadCount, ReadBytes, null) is { } read)
        {
            foreach (var record in MessageRecordCodec.DecodeAll(read.Body)) yield return record;
            // A first message that is gone moves the offset without a message being found.
            if (read.NextBeginOffset <= from) yield break;
            from = read.NextBeginOffset;
        }
    }
}
