using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Popping;
using RocketAspire.Broker.Replication;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Lite;

/// <summary>Lite topics as a whole: puts its parts together, and wakes clients that wait for messages.</summary>
internal sealed class LiteService : IAsyncDisposable
{
    private const int MostIndexedBySend = 256;

    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan CleanInterval = TimeSpan.FromSeconds(30);

    private readonly MessageStore _store;
    private readonly ReplicatedTables _tables;
    private readonly IReplicatedWrites _writes;
    private readonly LiveOptions _liveOptions;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly OrderInfoTable _orders = new();
    private readonly ConcurrentDictionary<string, bool> _indexing = new(StringComparer.Ordinal);
    private readonly LogInterval _noParent;
    private readonly LogInterval _noLmq;
    private readonly Sweeper _sweeper;
    private readonly ITimer _cleanTimer;
    private int _hasNews;

    public LiteService(BrokerContext context, ReplicatedTables tables, IReplicatedWrites writes)
    {
        (_, _liveOptions, _store, _, _time, _logger) = context;
        _noParent = new(_time, TimeSpan.FromMinutes(1));
        _noLmq = new(_time, TimeSpan.FromMinutes(1));
        _tables = tables;
        _writes = writes;
        Index = new LiteIndex(_store, LifetimeMs, Mark, (parent, liteTopic) => Offer(parent, liteTopic));
        Subscriptions = new LiteSubscriptions(_time);
        Reader = new LiteReader(_orders, tables.ConsumerOffsets, Subscriptions, _store, _liveOptions, _time, _logger);
        Held = new PopHoldTable(_time);
        tables.Topics.Changed += ForgetDeleted;
        tables.ConsumerOffsets.GroupRemoved += group => _orders.Clean((_, other) => other != group);
        _store.Arrived += OnArrived;
        _sweeper = new(LookInterval, () => _orders.HasDeadlines, OfferVisible, _time);
        _orders.Changed += _sweeper.Wake;
        _cleanTimer = _time.CreateTimer(static service => ((LiteService)service!).Clean(), this, CleanInterval, CleanInterval);
    }

    public LiteIndex Index { get; }

    public LiteSubscriptions Subscriptions { get; }

    public LiteReader Reader { get; }

    /// <summary>The clients that wait, by their ids and groups.</summary>
    public PopHoldTable Held { get; }

    public LiteOptions Options => _liveOptions.Current.Lite;

    private ReleaseRules Rules => _liveOptions.Current.Rules;

    /// <summary>The parent with all messages that came until now; null when it is none.</summary>
    public LiteParent? Follow(string topic)
    {
        if (_tables.Topics.Find(topic) is not { } config || !IsParent(config)) return null;
        var parent = Index.Follow(config);
        Expire(parent, config);
        return parent;
    }

    public static bool IsParent(TopicConfig topic) =>
        topic.Attributes?.GetValueOrDefault(TopicAttributes.MessageType) == TopicAttributes.LiteType;

    /// <summary>Changes a client's subscriptions; null when that is done, else why not.</summary>
    public Refusal? Subscribe(LiteSubscriptionChange change, RemotingConnection connection)
    {
        var group = _tables.Groups.Peek(change.Group);
        var start = change.Start;
        if (start is { Kind: LiteStartKind.TailN or LiteStartKind.Timestamp } && !Rules.KnowsAllLiteStarts)
        {
            ReleaseLog.LiteStartIgnored(_logger, change.Group, change.Topic);
            start = null;
        }

        if (change.Action is LiteAction.PartialAdd or LiteAction.CompleteAdd)
        {
            if (WhyNot(change, group) is { } refusal) return refusal;
            // Only a partial add takes lite topics from other clients. If a repeated full list did, two clients would keep taking them from
            // each other.
            if (change.Action == LiteAction.PartialAdd && GroupAttributes.IsExclusive(group))
            {
                var lost = Subscriptions.TakeOver(change);
                NotifyLost(lost, change);
                if (lost.Count > 0 && GroupAttributes.IsTrue(group, GroupAttributes.LiteResetExclusive))
                    start ??= new(LiteStartKind.Policy, LiteStart.First);
            }
        }

        var (added, isNew) = Subscriptions.Apply(change, GroupAttributes.ReadsAllLiteTopics(group), connection);
        // A start at the end lies behind every acknowledged message.
        _store.CatchUp();
        if (Follow(change.Topic) is not { } parent) return null;
        if (change.Action == LiteAction.PartialRemove && GroupAttributes.IsTrue(group, GroupAttributes.LiteResetUnsubscribe))
            start = new(LiteStartKind.Policy, LiteStart.First);
        lock (parent.Gate)
        {
            if (isNew) parent.Turns.Remove(change.ClientId);
            else if (parent.Turns.TryGetValue(change.ClientId, out var turn)) added.ForEach(name => turn.Add(name));
            if (start is { } begin)
            {
                foreach (var liteTopic in change.LiteTopics)
                {
                    Reader.Start(parent, liteTopic, change.Group, begin);
                    Offer(parent, liteTopic, change.Group);
                }
            }
        }

        // Proxies repeat what they know every few seconds, which must not wake waiting clients.
        if (start is not null || isNew || added.Count > 0) Held.Notify(change.ClientId, change.Group, -1);
        return null;
    }

    /// <summary>Null when the group reads the lite topics of this parent.</summary>
    public Refusal? WhyUnbound(string group, string topic)
    {
        var bound = GroupAttributes.LiteTopicOf(_tables.Groups.Peek(group));
        if (bound == topic) return null;
        return new(
            ResponseCode.InvalidParameter,
            $"the consumer group {group} reads lite topics of {bound ?? "no topic"}, not of {topic}: its attribute "
                + $"{GroupAttributes.LiteBindTopic} says so");
    }

    /// <summary>Returns null when the acknowledgement is applied, or ignored because it is late.</summary>
    public Refusal? Acknowledge(string topic, string liteTopic, string group, long place, PopReceipt receipt)
    {
        if (Follow(topic) is not { } parent) return new(ResponseCode.InvalidParameter, $"the topic {topic} has no lite topics");
        if (Reader.Acknowledge(parent, liteTopic, group, place, receipt) is { } refusal) return refusal;
        lock (parent.Gate)
        {
            var isDue = Rules.LiteEventsOutlastSubscriptions
                ? !Reader.IsBlocked(parent, liteTopic, group)
                : Reader.HasMessages(parent, liteTopic, group);
            if (isDue) Offer(parent, liteTopic, group);
        }

        return null;
    }

    /// <summary>The broker stores a message with a lite topic in any topic, as Apache's does. Retries keep the property.</summary>
    public void WarnOfNoParent(string topic)
    {
        if (!topic.StartsWith('%') && _noParent.TryBegin(out _)) Log.NoLiteParent(_logger, topic);
    }

    /// <summary>Counts the new lite topics of a send against the limit. Null when there is room for all, else the refusal.</summary>
    public Refusal? Admit(TopicConfig topic, List<MessageRecord> records)
    {
        if (Rules.LiteTopicsNeedLmq && !Options.FillsLmq)
        {
            if (_noLmq.TryBegin(out _)) ReleaseLog.LiteWithoutLmq(_logger, topic.TopicName);
            for (var i = 0; i < records.Count; i++) records[i] = LiteIndex.LeaveOut(records[i]);
            return null;
        }

        if (Index.Find(topic.TopicName) is not { KnownTo: >= 0 } parent)
        {
            _store.CatchUp();
            if (IndexesInBackground(topic) || Follow(topic.TopicName) is not { } read) return null;
            parent = read;
        }

        HashSet<string>? unknown = null;
        foreach (var record in records)
        {
            if (MessageProperties.Get(record.Properties.Span, MessageProperties.LiteTopic) is { } name && !parent.Names.Has(name))
                (unknown ??= new(StringComparer.Ordinal)).Add(name);
        }

        return unknown is null || parent.Names.TryAdmit(unknown, Options.MaxLmqConsumeQueueNum, _time.GetUtcNow().ToUnixTimeMilliseconds())
            ? null
            : new(
                ResponseCode.LmqQuotaExceeded,
                $"the topic {topic.TopicName} has {parent.Names.Count} lite topics, and maxLmqConsumeQueueNum allows no more"
            );
    }

    /// <summary>
    /// The lite topic may have messages for all groups, or for one. Adds it to the turns of its clients, and wakes one waiting client of
    /// each group. The parent's gate is held.
    /// </summary>
    public void Offer(LiteParent parent, string liteTopic, string? onlyGroup = null)
    {
        HashSet<string>? woken = null;
        foreach (var client in Subscriptions.Of(parent.Topic, liteTopic, onlyGroup))
        {
            parent.Turns.GetValueOrDefault(client.ClientId)?.Add(liteTopic, Rules.LiteEventsOutlastSubscriptions);
            if (Held.Count > 0 && Held.CountOf(client.ClientId, client.Group, -1) > 0 && (woken ??= []).Add(client.Group))
                Held.Notify(client.ClientId, client.Group, -1);
        }
    }

    /// <summary>The messages that consumers have, under the names of their parents.</summary>
    public IEnumerable<InvisibleMessages> Invisible() => _orders.Invisible(_time.GetUtcNow().ToUnixTimeMilliseconds())
        .Select(static popped => LiteTopics.TrySplit(popped.Topic, out var parent, out _) ? popped with { Topic = parent } : popped);

    /// <summary>Offers the messages whose invisible time is over.</summary>
    public void OfferVisible()
    {
        foreach (var (name, group, _) in _orders.TakeFree(_time.GetUtcNow().ToUnixTimeMilliseconds()))
        {
            if (!LiteTopics.TrySplit(name, out var topic, out var liteTopic) || Index.Find(topic) is not { } parent) continue;
            lock (parent.Gate)
                if (Reader.HasMessages(parent, liteTopic, group)) Offer(parent, liteTopic, group);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _store.Arrived -= OnArrived;
        _tables.Topics.Changed -= ForgetDeleted;
        await _sweeper.DisposeAsync().ConfigureAwait(false);
        await _cleanTimer.DisposeAsync().ConfigureAwait(false);
        await Held.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>
    /// A send runs on its connection's thread, which must not read a large topic. Until that topic's index is built, sends pass.
    /// </summary>
    private bool IndexesInBackground(TopicConfig topic)
    {
        var messages = Enumerable.Range(0, Math.Max(topic.ReadQueueNums, topic.WriteQueueNums))
            .Select(queueId => _store.QueueBounds(topic.TopicName, queueId))
            .Sum(static bounds => bounds.Max - bounds.Min);
        if (messages <= MostIndexedBySend) return false;
        if (!_indexing.TryAdd(topic.TopicName, true)) return true;
        _ = Task.Run(() =>
        {
            Clean(topic, Mark());
            _indexing.TryRemove(topic.TopicName, out _);
        });
        return true;
    }

    private Refusal? WhyNot(LiteSubscriptionChange change, SubscriptionGroupConfig? group)
    {
        if (group is null) return new(ResponseCode.SubscriptionGroupNotExist, $"there is no consumer group {change.Group}");
        if (!group.ConsumeEnable) return new(ResponseCode.NoPermission, $"the consumer group {change.Group} may not consume");
        if (!Rules.ChecksLiteBindingAtPop && WhyUnbound(change.Group, change.Topic) is { } unbound) return unbound;
        foreach (var liteTopic in change.LiteTopics)
            if (LiteTopics.WhyInvalid(liteTopic) is { } invalid) return new(ResponseCode.InvalidParameter, invalid);
        var known = Subscriptions.Find(change.ClientId)?.LiteTopics;
        var more = change.LiteTopics.Count(liteTopic => known?.Contains(liteTopic) != true);
        return more > 0 && Subscriptions.Count + more > Options.MaxLiteSubscriptionCount
            ? new(
                ResponseCode.LiteSubscriptionQuotaExceeded,
                $"this broker takes {Options.MaxLiteSubscriptionCount} subscriptions to lite topics (maxLiteSubscriptionCount)"
            )
            : null;
    }

    private static void NotifyLost(List<(LiteClient Client, string LiteTopic)> lost, LiteSubscriptionChange change)
    {
        foreach (var (client, liteTopic) in lost)
        {
            if (!client.Connection.IsOpen) continue;
            var header = new NotifyUnsubscribeLiteRequestHeader(liteTopic, change.Group, client.ClientId);
            client.Connection.SendOneway(RemotingCommand.CreateRequest(RequestCode.NotifyUnsubscribeLite, header.ToExtFields()));
        }
    }

    /// <summary>Called on the store's dispatch thread: it only notes that there is something.</summary>
    private void OnArrived(MessageArrival arrival)
    {
        if (Held.Count == 0 || !Index.Follows(arrival.Topic) || Interlocked.Exchange(ref _hasNews, 1) != 0) return;
        ThreadPool.UnsafeQueueUserWorkItem(static service => service.FollowAll(), this, preferLocal: false);
    }

    private void FollowAll()
    {
        Volatile.Write(ref _hasNews, 0);
        foreach (var parent in Index.Parents) Follow(parent.Topic);
    }

    private void Clean()
    {
        Subscriptions.RemoveOlderThan(Options.LiteSubscriptionCheckTimeout);
        var mark = Mark();
        var isWriter = mark != default;
        _store.CatchUp();
        foreach (var topic in _tables.Topics.Names)
        {
            if (_tables.Topics.Find(topic) is not { } config || !IsParent(config)) Index.Forget(topic);
            else if (isWriter || Index.Follows(topic)) Clean(config, mark);
        }

        // A slave may not know its master's topics yet.
        if (isWriter) RemoveProgress(name => LiteTopics.TrySplit(name, out var topic, out _) && _tables.Topics.Find(topic) is null);
    }

    private void Clean(TopicConfig topic, LogMark mark)
    {
        try
        {
            if (Follow(topic.TopicName) is not { } parent) return;
            lock (parent.Gate)
            {
                parent.ExpiryDue ??= mark;
                // A client that didn't pop for a whole round loses its turn. The others look at all their lite topics once more, so
                // that neither a failed read nor a clock that was put back leaves messages behind.
                foreach (var (clientId, turn) in parent.Turns)
                {
                    if (turn.FilledAt is null) parent.Turns.Remove(clientId);
                    turn.FilledAt = null;
                }
            }

            Expire(parent, topic);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The next round tries again.
            Log.BackgroundFailed(_logger, $"Expiring the lite topics of {topic.TopicName}", e.Message, e);
        }
    }

    /// <summary>
    /// The current time and end of the log. Where another node may have newer messages it returns the empty mark, at which nothing expires.
    /// </summary>
    private LogMark Mark() =>
        _writes.AcceptsWrites(out _) ? new(_time.GetUtcNow().ToUnixTimeMilliseconds(), _store.MaxPhysicalOffset) : default;

    /// <summary>Removes the lite topics that had expired at the due mark, as soon as the index has all messages before that mark.</summary>
    /// <remarks>
    /// An index or a log that lags would show an active lite topic as expired. So only the node that accepts writes sets a mark, every
    /// 30 s, and other nodes remove only the lite topics whose messages the log has deleted. The progress in a lite topic goes with it.
    /// </remarks>
    private void Expire(LiteParent parent, TopicConfig topic)
    {
        lock (parent.Gate)
        {
            if (parent.ExpiryDue is not { } mark || parent.KnownTo < mark.End) return;
            parent.ExpiryDue = null;
            var lifetimeMs = LifetimeMs(topic);
            var over = new HashSet<string>(StringComparer.Ordinal);
            foreach (var (liteTopic, queue) in parent.Queues)
            {
                queue.DropBefore(_store.MinPhysicalOffset);
                if (queue.Count > 0 && (lifetimeMs == 0 || mark.At - queue.LastStoredAt <= lifetimeMs)) continue;
                parent.Queues.Remove(liteTopic);
                over.Add(LiteTopics.Queue(parent.Topic, liteTopic));
            }

            // A send that was admitted so long before the mark has failed, or its message waits for its time or its transaction.
            parent.Names.Keep(parent.Queues.ContainsKey, mark.At - (long)CleanInterval.TotalMilliseconds);
            // Under the gate: a new lite topic of the same name must keep its progress.
            if (over.Count > 0) RemoveProgress(over.Contains);
        }
    }

    /// <summary>How long a lite topic lives after its last message; 0: as long as its messages.</summary>
    private long LifetimeMs(TopicConfig topic) =>
        long.TryParse(
            topic.Attributes?.GetValueOrDefault(TopicAttributes.LiteExpiration),
            NumberStyles.AllowLeadingSign,
            CultureInfo.InvariantCulture,
            out var minutes
        )
        && minutes > 0
            ? (long)Math.Max(TimeSpan.FromMinutes(minutes).TotalMilliseconds, Options.MinLiteTtl.TotalMilliseconds)
            : 0;

    private void ForgetDeleted()
    {
        foreach (var parent in Index.Parents.Where(parent => _tables.Topics.Find(parent.Topic) is null))
        {
            Index.Forget(parent.Topic);
            RemoveProgress(name => LiteTopics.TrySplit(name, out var topic, out _) && topic == parent.Topic);
        }
    }

    private void RemoveProgress(Func<string, bool> matches)
    {
        _orders.Clean((name, _) => !matches(name));
        // A removal holds the lock for which pops and commits wait.
        if (_tables.ConsumerOffsets.Keys.Any(key => matches(key.Topic))) _tables.ConsumerOffsets.RemoveTopics(matches);
    }
}
