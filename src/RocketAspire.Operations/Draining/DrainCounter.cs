using RocketAspire.Client;
using RocketAspire.Operations.Lag;
using RocketAspire.Operations.Pops;
using RocketAspire.Operations.Reading;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations.Draining;

/// <summary>Counts what waits on a drained group. It reads each position before the end of its queue, so it errs towards more.</summary>
internal sealed class DrainCounter(OperationContext call, DrainCluster cluster)
{
    private const int MostReviveRecords = 1024;

    /// <summary>With these settings Apache's brokers keep waiting messages in RocksDB, where no request counts them.</summary>
    private static readonly string[] Uncounted = ["popConsumerKVServiceEnable", "timerRocksDBEnable", "transRocksDBEnable"];

    private readonly DrainNode _source = cluster.Source;
    private readonly BrokerReader _reader = new(call, cluster.Source.Broker.Address);
    private readonly ILookup<string?, string> _liteGroups =
        cluster.Source.Tables.Groups.Values.ToLookup(GroupAttributes.LiteTopicOf, static one => one.GroupName);

    private readonly List<DrainItem> _items = [];
    private long _stored;

    private string Address => _source.Broker.Address;

    public async Task<DrainCount> CountAsync()
    {
        var runtime = await _reader.Runtime.ConfigureAwait(false);
        var sent = 0L;
        foreach (var (topic, queues, subscribed) in await call.AskEachAsync(_source.Topics, ReadAsync).ConfigureAwait(false))
        {
            if (DrainNode.IsSent(topic)) sent += queues.Sum(static one => one.End);
            await AddTopicAsync(topic, queues, subscribed).ConfigureAwait(false);
        }

        await AddTransactionsAsync().ConfigureAwait(false);
        await AddDelayedAsync().ConfigureAwait(false);
        await AddTimedAsync(runtime).ConfigureAwait(false);
        // The offsets that our engine stores pass a popped message only when it is finished.
        if (!runtime.DeclaresCapabilities) await AddPoppedAsync().ConfigureAwait(false);
        foreach (var setting in Uncounted.Where(_source.Has))
            _items.Add(new(Remainder.Unknown, $"{setting} hides messages", Address, null));
        if (runtime.IsDispatching) _items.Add(new(Remainder.Arriving, null, null, null));
        await AddWritersAsync().ConfigureAwait(false);
        return new(Address, sent, _stored, _items);
    }

    private static long CountOf(List<QueueRange> queues) => queues.Sum(static queue => queue.Count);

    private static Remainder BacklogOf(TopicKind kind) => kind switch
    {
        TopicKind.Retry => Remainder.Retries,
        TopicKind.DeadLetter => Remainder.DeadLetters,
        _ => Remainder.Backlog,
    };

    private async Task<(TopicConfig Topic, List<QueueRange> Queues, IEnumerable<string> Subscribed)> ReadAsync(TopicConfig topic)
    {
        var name = topic.TopicName;
        var queues = await QueuesAsync(name, Math.Max(topic.ReadQueueNums, topic.WriteQueueNums)).ConfigureAwait(false);
        var hasReaders = _liteGroups.Contains(name) || cluster.ReadersOf(name).Any();
        var needsSubscribers = hasReaders && DrainNode.IsSent(topic) && CountOf(queues) > 0;
        if (!needsSubscribers) return (topic, queues, []);
        return (topic, queues, await call.Admin.Topics.GetConsumerGroupsAsync(name, call.Token).ConfigureAwait(false));
    }

    private async Task AddTopicAsync(TopicConfig topic, List<QueueRange> queues, IEnumerable<string> subscribed)
    {
        var name = topic.TopicName;
        var kind = TopicSummary.KindOf(topic);
        var lite = _liteGroups[name].ToList();
        foreach (var group in lite) await AddLiteAsync(name, group).ConfigureAwait(false);

        var readers = cluster.ReadersOf(name).Except(lite).ToList();
        foreach (var group in readers) Add(BacklogOf(kind), name, group, Behind(queues, group));

        // A group that broadcasts, or is stuck at its first message, has subscribed and has no offsets.
        foreach (var group in subscribed.Except([.. readers, .. lite]))
        {
            if (!GroupNames.IsSystem(group)) Add(Remainder.Unread, name, group, CountOf(queues));
        }

        if (readers.Count + lite.Count > 0) return;
        // The offset of the tools' group marks the dead letters that were resent.
        if (kind == TopicKind.DeadLetter)
            Add(Remainder.DeadLetters, name, name[TopicNames.DlqPrefix.Length..], Behind(queues, GroupNames.Tools));
        else
            Add(kind == TopicKind.Retry ? Remainder.Retries : Remainder.Unread, name, null, CountOf(queues));
    }

    private async Task AddLiteAsync(string topic, string group)
    {
        var masters = new Dictionary<string, string> { [_source.Name] = Address };
        var lag = await new LagRequests(call, group, masters).LiteAsync().ConfigureAwait(false);
        if (lag is null) _items.Add(new(Remainder.Unknown, $"the lite topics of {topic} can't be counted", group, null));
        else Add(Remainder.Backlog, topic, group, lag.Backlog);
    }

    private async Task AddTransactionsAsync()
    {
        var halves = await QueuesAsync(TopicNames.TransHalf, 1).ConfigureAwait(false);
        Add(Remainder.Transactions, null, null, Behind(halves, WaitingQueues.TransactionGroup));
        var givenUp = await QueuesAsync(TopicNames.TransCheckMaxTime, 1).ConfigureAwait(false);
        Add(Remainder.GivenUp, TopicNames.TransCheckMaxTime, null, CountOf(givenUp));
    }

    private async Task AddDelayedAsync()
    {
        var levels = Math.Max(BrokerReader.DelayLevelsOf(_source.Settings), BrokerReader.UsualDelayLevels);
        var waiting = await _reader.DelayedAsync(levels).ConfigureAwait(false);
        AddEnds(waiting);
        Add(Remainder.Delayed, null, null, CountOf(waiting));
    }

    private async Task AddTimedAsync(IReadOnlyDictionary<string, string> runtime)
    {
        var queues = await QueuesAsync(TopicNames.Timer, 1).ConfigureAwait(false);
        var timer = queues[0];
        if (timer.End == 0) return;
        var isEnabled = _source.Settings.GetValueOrDefault("timerWheelEnable") != "false";
        if (isEnabled && runtime.WaitingTimers is { } waiting) Add(Remainder.Timed, null, null, waiting);
        else if (timer.Count > 0) _items.Add(new(Remainder.Unknown, "it has timed messages, but no timer", Address, null));
    }

    /// <summary>Only check points count, because acknowledgements may follow the last settled one.</summary>
    private async Task AddPoppedAsync()
    {
        var name = PopTopics.ReviveLog(_source.Broker.Cluster);
        if (!_source.Tables.Topics.TryGetValue(name, out var topic)) return;
        var open = 0L;
        foreach (var queue in await QueuesAsync(name, topic.ReadQueueNums).ConfigureAwait(false))
        {
            var unsettled = _source.Offsets.Unsettled(queue);
            var records = await _reader.PullAsync(unsettled.Take(MostReviveRecords), PopRecord.IsCheckPoint).ConfigureAwait(false);
            // A record that was not read may be a check point.
            var acknowledgements = records.Count(static isCheckPoint => !isCheckPoint);
            open += unsettled.Count - acknowledgements;
        }

        Add(Remainder.Popped, null, null, open);
    }

    private async Task AddWritersAsync()
    {
        var closed = _source.SentTopics.Where(static one => DrainMark.IsWritable(DrainMark.Open(one)));
        foreach (var (topic, nameServer, route) in await DrainCluster.RoutesAsync(call, closed).ConfigureAwait(false))
        {
            var writers = DrainCluster.WritersOf(route).ToList();
            if (writers.Contains(_source.Name)) _items.Add(new(Remainder.Writable, topic, nameServer, null));
            else if (writers.Count == 0) _items.Add(new(Remainder.Stranded, topic, nameServer, null));
        }

        // A copy registers its own table when it becomes the master.
        foreach (var copy in cluster.Copies)
        {
            var table = await MasterTables.TopicsAsync(call, copy.Address).ConfigureAwait(false);
            foreach (var topic in table.Values)
            {
                var isOpen = _source.IsOfApplications(topic) && DrainNode.IsSent(topic) && DrainMark.IsWritable(topic);
                if (isOpen) _items.Add(new(Remainder.Writable, topic.TopicName, copy.Address, null));
            }
        }
    }

    private void Add(Remainder kind, string? topic, string? group, long count)
    {
        if (count > 0) _items.Add(new(kind, topic, group, count));
    }

    private long Behind(List<QueueRange> queues, string group) => queues.Sum(queue => _source.Offsets.Backlog(group, queue).Count);

    private async Task<List<QueueRange>> QueuesAsync(string topic, int count)
    {
        var queues = await _reader.QueuesAsync(topic, count).ConfigureAwait(false);
        AddEnds(queues);
        return queues;
    }

    private void AddEnds(List<QueueRange> queues) => Interlocked.Add(ref _stored, queues.Sum(static one => one.End));
}
