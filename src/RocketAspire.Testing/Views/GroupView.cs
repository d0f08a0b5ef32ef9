using RocketAspire.Broker;
using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Tables;
using RocketAspire.Client;
using RocketAspire.Faults.Deliveries;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Testing.Views;

/// <summary>The messages of one topic that a group is not done with.</summary>
/// <param name="Ready">Those that consumers can have or have now.</param>
/// <param name="Waiting">Those that come again later.</param>
internal sealed record GroupWork(long Ready, IReadOnlyList<PendingMessages> Waiting)
{
    public long Count => Ready + Waiting.Sum(static some => some.Count);

    /// <summary>Whether consumers have work without a later time.</summary>
    public bool HasWork => Ready > 0 && !Waiting.Any(static some => some.HoldsBack);

    /// <summary>Whether only a later time lets the group go on.</summary>
    public bool NeedsTime => !HasWork && Waiting.Count > 0 && !Waiting.Any(static some => some.IsInHand);
}

/// <summary>Tells who is in a consumer group and how much the group still has to do.</summary>
/// <param name="mayRepeat">Whether faults may make consumers read messages again, which their offsets don't show.</param>
internal sealed class GroupView(TopicView topics, DelayedView delayed, Func<bool> mayRepeat)
{
    private const string Broadcasting = "BROADCASTING";

    /// <summary>The groups that applications have created.</summary>
    public IEnumerable<string> Names() => topics.Serving()
        .SelectMany(static serving => serving.Node.Tables.Groups.Names)
        .Where(static name => !SubscriptionGroupTable.IsSystem(name)).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal);

    public bool Exists(string group) => topics.Serving().Any(
        serving => serving.Node.Tables.Groups.Peek(group) is not null || serving.Node.Consumers.Describe(group) is not null);

    /// <summary>The ids of the consumers that the brokers know, also behind a proxy.</summary>
    public List<string> Members(string group) =>
        [.. Connections(group).SelectMany(static found => found.Connections, static (_, client) => client.ClientId).Distinct()];

    /// <summary>What the connected members subscribe to.</summary>
    public List<SubscriptionData> Subscriptions(string group) =>
    [
        .. Connections(group).SelectMany(static found => found.Subscriptions)
            .Where(static one => !PopTopics.IsRetry(one.Topic)).DistinctBy(static one => one.Topic),
    ];

    public async Task<GroupWork> BacklogAsync(string group, string topic)
    {
        var (ready, waiting) = (0L, new List<PendingMessages>());
        foreach (var (name, node) in topics.Serving())
        {
            // A message goes from its topic to the waiting ones, and from there to a retry topic. Each step adds before it removes.
            string[] sources = [topic, TopicNames.Retry(group), .. node.Pending.PopRetryTopics(group, topic)];
            var before = Ends(node, sources);
            var here = node.Pending.ReadyInLiteTopics(group, topic);
            foreach (var source in here is null ? sources.Distinct() : [])
                here = (here ?? 0) + await ReadyAsync(name, node, group, source).ConfigureAwait(false);
            if (here == 0 && mayRepeat()) here = await CachedAsync(node, group, sources).ConfigureAwait(false);
            var isDispatched = await TopicView.DispatchAsync(node).ConfigureAwait(false);
            waiting.AddRange(delayed.At(node).Where(some => some.Group == group && some.MayBeOf(topic)));
            isDispatched &= await TopicView.DispatchAsync(node).ConfigureAwait(false);
            ready += (here ?? 0) + Ends(node, sources) - before + (isDispatched ? 0 : 1);
        }

        return new(ready, waiting);
    }

    private static long Ends(EmbeddedBroker node, string[] sources) =>
        sources.Distinct().Sum(source => TopicView.Queues(node, source).Sum(static queue => queue.Max));

    private static async Task<long> ReadyAsync(string brokerName, EmbeddedBroker node, string group, string topic)
    {
        var queues = TopicView.Queues(node, topic).Select(static queue => queue.Id).ToList();
        var isBroadcast = node.Consumers.Describe(group)?.MessageModel == Broadcasting;
        var stored = queues.ToDictionary(static id => id, id => isBroadcast
            ? 0
            : Math.Max(node.Tables.ConsumerOffsets.Query(group, topic, id), node.Pending.NextPop(group, topic, id) ?? 0));
        if (Left(stored) == 0) return 0;
        // Consumers report their progress every few seconds. Asked, they report it now.
        var reported = await Task.WhenAll(
            node.Consumers.Clients(group).Select(client => MemberProgress.AskAsync(client.Connection, brokerName, group, topic)))
            .ConfigureAwait(false);
        return isBroadcast && reported.Length > 0
            ? reported.Max(Left)
            : Left(stored.ToDictionary(
                static queue => queue.Key, queue => reported.Append(stored).Max(offsets => offsets.GetValueOrDefault(queue.Key))));

        long Left(Dictionary<int, long> offsets) =>
            queues.Sum(id => node.Pending.CountFor(group, topic, id, offsets.GetValueOrDefault(id)));
    }

    private static async Task<long> CachedAsync(EmbeddedBroker node, string group, string[] sources)
    {
        var members = await Task.WhenAll(node.Consumers.Clients(group).Select(
            client => ConsumerInquiry.AskAsync(client.Connection, group, client.ClientId, MemberProgress.AnswerTimeout)))
                .ConfigureAwait(false);
        return members.SelectMany(static member => member?.Queues ?? [])
            .Where(queue => sources.Contains(queue.Key.Topic) && !queue.Value.Droped).Sum(static queue => queue.Value.CachedMsgCount);
    }

    private IEnumerable<ConsumerConnections> Connections(string group) =>
        topics.Serving().Select(serving => serving.Node.Consumers.Describe(group)).OfType<ConsumerConnections>();
}
