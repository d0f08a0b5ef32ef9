using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Operations.Lag;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations.Draining;

/// <summary>Counts what waits on a drained group. It reads each position before the end of its queue, so it errs towards more.</summary>
internal sealed class DrainCounter(OperationContext call, DrainCluster cluster)
{
    private const string TransactionGroup = "CID_RMQ_SYS_TRANS";
    private const string CheckPointTag = "ck";
    private const int UsualDelayLevels = 18;
    private const int MostReviveRecords = 1024;

    /// <summary>With these settings Apache's brokers keep waiting messages in RocksDB, where no request counts them.</summary>
    private static readonly string[] Uncounted = ["popConsumerKVServiceEnable", "timerRocksDBEnable", "transRocksDBEnable"];

    private readonly DrainNode _source = cluster.Source;
    private readonly ILookup<string?, string> _liteGroups =
        cluster.Source.Tables.Groups.Values.ToLookup(GroupAttributes.LiteTopicOf, static one => one.GroupName);

    private readonly List<DrainItem> _items = [];
    private long _stored;

    private string Address => _source.Broker.Address;

    public async Task<DrainCount> CountAsync()
    {
        var runtime = await BrokerRuntime.ReadAsync(call.Connection, Address, call.Token).ConfigureAwait(false);
        var sent = 0L;
        foreach (var (topic, queues, subscribed) in await call.AskEachAsync(_source.Topics, ReadAsync).ConfigureAwait(false))
        {
            if (DrainNode.IsSent(topic)) sent += queues.Sum(static one => one.End);
            await AddTopicAsync(topic, queues, subscribed).ConfigureAwait(false);
        }

        var halves = await QueuesAsync(TopicNames.TransHalf, 1).ConfigureAwait(false);
        Add(Remainder.Transactions, null, null, Behind(halves, TopicNames.TransHalf, TransactionGroup));
        var givenUp = await QueuesAsync(TopicNames.TransCheckMaxTime, 1).ConfigureAwait(false);
        Add(Remainder.GivenUp, TopicNames.TransCheckMaxTime, null, givenUp.Sum(static one => one.End - one.First));
        await AddDelayedAsync(runtime).ConfigureAwait(false);
        // The offsets that our engine stores pass a popped message only when it is finished.
        if (!runtime.DeclaresCapabilities) await AddPoppedAsync().ConfigureAwait(false);
        foreach (var setting in Uncounted.Where(_source.Has))
            _items.Add(new(Remainder.Unknown, $"{setting} hides messages", Address, null));
        if (Number(runtime, "dispatchBehindBytes") > 0) _items.Add(new(Remainder.Arriving, null, null, null));
        await AddWritersAsync().ConfigureAwait(false);
        return new(Address, sent, _stored, _items);
    }

    private static long? Number(IReadOnlyDictionary<string, string> runtime, string key) =>
        long.TryParse(runtime.GetValueOrDefault(key)?.Split(',')[0], CultureInfo.InvariantCulture, out var value) ? value : null;

    private async Task<(TopicConfig Topic, QueueSpan[] Queues, IEnumerable<string> Subscribed)> ReadAsync(TopicConfig topic)
    {
        var name = topic.TopicName;
        var queues = await QueuesAsync(name, Math.Max(topic.ReadQueueNums, topic.WriteQueueNums)).ConfigureAwait(false);
        var hasReaders = _liteGroups.Contains(name) || cluster.ReadersOf(name).Any();
        if (!hasReaders || !DrainNode.IsSent(topic) || queues.All(static one => one.End <= one.First)) return (topic, queues, []);
        return (topic, queues, await call.Admin.Topics.GetConsumerGroupsAsync(name, call.Token).ConfigureAwait(false));
    }

    private async Task AddTopicAsync(TopicConfig topic, QueueSpan[] queues, IEnumerable<string> subscribed)
    {
        var (name, kind) = (topic.TopicName, TopicSummary.KindOf(topic));
        var lite = _liteGroups[name].ToList();
        foreach (var group in lite)
        {
            var lag = await new LagRequests(call, group, new Dictionary<string, string> { [_source.Name] = Address }).LiteAsync()
                .ConfigureAwait(false);
            if (lag is null) _items.Add(new(Remainder.Unknown, $"the lite topics of {name} can't be counted", group, null));
            else Add(Remainder.Backlog, name, group, lag.Backlog);
        }

        var readers = cluster.ReadersOf(name).Except(lite).ToList();
        foreach (var group in readers)
        {
            Add(kind switch { TopicKind.Retry => Remainder.Retries, TopicKind.DeadLetter => Remainder.DeadLetters, _ => Remainder.Backlog },
                name, group, Behind(queues, name, group));
        }

        var stored = queues.Sum(static one => one.End - one.First);
        // A group that broadcasts, or is stuck at its first message, has subscribed and has no offsets.
        foreach (var group in subscribed.Except(readers).Except(lite).Where(static group => !GroupNames.IsSystem(group)))
            Add(Remainder.Unread, name, group, stored);

        if (readers.Count + lite.Count > 0) return;
        // The offset of the tools' group marks the dead letters that were resent.
        if (kind == TopicKind.DeadLetter)
            Add(Remainder.DeadLetters, name, name[TopicNames.DlqPrefix.Length..], Behind(queues, name, GroupNames.Tools));
        else
            Add(kind == TopicKind.Retry ? Remainder.Retries : Remainder.Unread, name, null, stored);
    }

    private async Task AddDelayedAsync(IReadOnlyDictionary<string, string> runtime)
    {
        var levels = _source.Settings.GetValueOrDefault("messageDelayLevel", "").Split(' ', StringSplitOptions.RemoveEmptyEntries).Length;
        var queues = await QueuesAsync(TopicNames.Schedule, Math.Max(levels, UsualDelayLevels)).ConfigureAwait(false);
        Add(Remainder.Delayed, null, null, queues.Sum(queue => queue.Behind(Number(runtime, $"scheduleMessageOffset_{queue.Id + 1}"))));
        var timer = (await QueuesAsync(TopicNames.Timer, 1).ConfigureAwait(false))[0];
        if (timer.End == 0) return;
        if (_source.Settings.GetValueOrDefault("timerWheelEnable") != "false"
            && Number(runtime, "timerCongestNum") is { } waiting && Number(runtime, "timerOffsetBehind") is { } notTaken)
        {
            Add(Remainder.Timed, null, null, Math.Abs(waiting) + Math.Max(0, notTaken));
        }
        else if (timer.First < timer.End)
        {
            _items.Add(new(Remainder.Unknown, "it has timed messages, but no timer", Address, null));
        }
    }

    /// <summary>Apache's offset in the revive log names the last settled check point. Acknowledgements may follow it.</summary>
    private async Task AddPoppedAsync()
    {
        var (name, open) = (PopTopics.ReviveLog(_source.Broker.Cluster), 0L);
        if (!_source.Tables.Topics.TryGetValue(name, out var topic)) return;
        foreach (var queue in await QueuesAsync(name, topic.ReadQueueNums).ConfigureAwait(false))
        {
            var behind = queue.Behind(_source.OffsetOf(name, PopTopics.ReviveGroup, queue.Id) + 1);
            if (behind == 0) continue;
            var records = await MessageFinder.ReadQueueAsync(call, Address, (name, queue.Id), queue.End - behind, batch: 32)
                .Take((int)Math.Min(behind, MostReviveRecords)).Select(static one => new StoredMessage(one).Received.Tag)
                .ToListAsync(call.Token).ConfigureAwait(false);
            // A record that was not read may be a check point.
            open += records.Count(static tag => tag == CheckPointTag) + behind - records.Count;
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
            _items.AddRange(table.Values.Where(one => _source.IsOfApplications(one) && DrainNode.IsSent(one) && DrainMark.IsWritable(one))
                .Select(one => new DrainItem(Remainder.Writable, one.TopicName, copy.Address, null)));
        }
    }

    private void Add(Remainder kind, string? topic, string? group, long count)
    {
        if (count > 0) _items.Add(new(kind, topic, group, count));
    }

    private long Behind(QueueSpan[] queues, string topic, string group) =>
        queues.Sum(queue => queue.Behind(_source.OffsetOf(topic, group, queue.Id)));

    private async Task<QueueSpan[]> QueuesAsync(string topic, int count)
    {
        var queues = await QueueSpan.ReadAsync(call, Address, topic, count).ConfigureAwait(false);
        Interlocked.Add(ref _stored, queues.Sum(static one => one.End));
        return queues;
    }
}
