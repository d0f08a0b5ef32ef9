using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Protocol.Filtering;
using RocketAspire.Protocol.Messages;
using RocketAspire.Tool.Connections;
using RocketAspire.Tool.Operations;

namespace RocketAspire.Tool.Moving;

/// <summary>Reads the messages that a topic has at the start, the oldest first, and selects them by time, key, tag and filter.</summary>
/// <remarks>The tool filters by itself, because brokers limit the answers of their index and may have SQL filters turned off.</remarks>
internal sealed class TopicExport
{
    private const int LargestBatch = 256;

    /// <summary>The command holds a batch of each queue, so many queues get smaller ones.</summary>
    private const int MessagesInMemory = 4096;

    private static readonly Input<DateTimeOffset?> From = Operations.Inputs.Time("from", "stored at this time or later");
    private static readonly Input<DateTimeOffset?> Until = Operations.Inputs.Time("to", "stored at this time or earlier");
    private static readonly Input<string> Key = Operations.Inputs.Text("key", "only messages with this key");
    private static readonly Input<string> Tags = Operations.Inputs.Text("tag", "only messages with this tag, or with one of paid||gift");
    private static readonly Input<SqlExpression?> Filter = new("filter", "only messages whose properties match this SQL92 expression",
        static text => SqlExpression.TryParse(text, out var expression, out var problem) ? expression : throw new FormatException(problem));

    private static readonly Input<ExportPosition?> Continue =
        new("continue", "the position that an interrupted command has printed", ExportPosition.Parse);

    private readonly OperationCall _call;
    private readonly string _topic;
    private readonly long _from;
    private readonly long _to;
    private readonly (string? Key, string[]? Tags, SqlExpression? Filter) _wanted;
    private readonly List<(string Broker, int Id, long Begin, long End)> _queues = [];
    private readonly ConcurrentDictionary<string, string> _addresses = [];
    private readonly SortedDictionary<string, long[]> _offsets = new(StringComparer.Ordinal);

    private TopicExport(OperationCall call, string topic)
    {
        (_call, _topic) = (call, topic);
        _from = call.Get(Continue)?.From ?? Math.Max(0, call.Get(From)?.ToUnixTimeMilliseconds() ?? 0);
        _to = call.Get(Continue)?.To ?? Math.Max(call.Has(Until) ? 1 : 0, call.Get(Until)?.ToUnixTimeMilliseconds() ?? 0);
        _wanted = (call.Get(Key), call.Get(Tags) is { } tags and not "*" ? tags.Split("||", StringSplitOptions.TrimEntries)
            : null, call.Get(Filter));
        Position = new(ExportPosition.MarkOf(topic), _from, _to, _offsets) { Newest = Math.Max(_from, call.Get(Continue)?.Newest ?? 0) };
    }

    public static IReadOnlyList<Input> Inputs { get; } = [From, Until, Key, Tags, Filter, Continue, Pace.Rate];

    /// <summary>The number of messages in the range of times, before the other conditions.</summary>
    public long Total => _queues.Sum(static queue => queue.End - queue.Begin);

    /// <summary>Where a later command continues. The caller advances it.</summary>
    public ExportPosition Position { get; }

    /// <summary>The broker groups that are read. Name servers forget a group whose nodes have all stopped.</summary>
    public IReadOnlyList<string> Brokers => [.. _offsets.Keys];

    public static async Task<TopicExport> OpenAsync(OperationCall call, string topic)
    {
        var (export, start) = (new TopicExport(call, topic), call.Get(Continue));
        if (start is null)
        {
            TimeText.CheckRange(call.Get(From), call.Get(Until));
        }
        else if (start.Topic != export.Position.Topic)
        {
            throw ToolException.WrongArgument("--continue: the position belongs to another topic");
        }

        if (call.Session.Named is [_, ..] named) (await call.ViewAsync()).Only(named).DemandGroups();
        // A copy is a change, but what its source lacks is a gap as in any read.
        call.Session.Needs = AnswerNeeds.EachMaster;
        var route = await Lookup.TopicAsync(call, topic);
        foreach (var broker in route.BrokerDatas) export._addresses[broker.BrokerName] = broker.BrokerAddrs.Values.First();
        var queues = await call.Admin.Topics.GetStatusAsync(topic, call.Token);
        foreach (var (name, count) in queues.CountBy(static one => one.Key.BrokerName)) export._offsets[name] = new long[count];
        export.DemandBrokers(start);
        foreach (var (queue, bounds) in queues) await export.AddAsync(queue, bounds, start);
        // Only groups without the topic can be missing from here on.
        call.Session.Needs = AnswerNeeds.Nothing;
        var waiting = await WaitingCounts.ReadAsync(call);
        if (waiting.Of(topic) is var left && (left > 0 || !waiting.IsComplete))
        {
            call.Note($"{(waiting.IsComplete ? $"{left}" : left > 0 ? $"at least {left}" : "any")} messages of topic {topic} that wait for "
                + "their delay or transaction are left out, because brokers have not delivered them yet");
        }

        return export;
    }

    /// <param name="progress">Receives the number of messages read so far, selected or not.</param>
    public async IAsyncEnumerable<ExportedRecord> ReadAsync(
        Action<long> progress, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var count = 0L;
        await foreach (var read in QueueMerge.ReadAsync(_queues.Select(queue => (queue.Broker, ReadAsync(queue, cancellationToken)))))
        {
            progress(++count);
            if (IsWanted(read.Record)) yield return read;
        }
    }

    private void DemandBrokers(ExportPosition? start)
    {
        if (_call.Session.Named.Concat(start?.Offsets.Keys ?? []).Except(Brokers).FirstOrDefault() is { } gone)
        {
            throw new ToolException(ToolExit.Unreachable, $"broker group {gone} is not running, or lacks topic {_topic}; start it");
        }
    }

    private async Task AddAsync(MessageQueue queue, TopicOffset bounds, ExportPosition? start)
    {
        var (broker, id) = (queue.BrokerName, queue.QueueId);
        // Brokers before 5.0 return the nearest message, or any of those with that time. So both ends get a margin.
        var begin = _from == 0 ? bounds.MinOffset : await SearchAsync(queue, _from - 1) - 1;
        var end = _to == 0 ? bounds.MaxOffset : await SearchAsync(queue, _to + 2) + 1;
        (begin, end) = (Math.Max(begin, bounds.MinOffset), Math.Min(end, bounds.MaxOffset));
        if (start?.Offsets.GetValueOrDefault(broker) is { } offsets && id < offsets.Length)
        {
            begin = offsets[id];
            if (begin > bounds.MaxOffset || (begin > bounds.MinOffset
                && (await PullAsync(broker, id, begin - 1, 1, _call.Token)).Messages is [var passed, ..]
                && passed.QueueOffset < begin && passed.StoreTimestamp > start.Newest))
            {
                throw ToolException.WrongArgument($"--continue: queue {id} of {broker} has other messages than before, "
                    + "as after a deletion of the topic; repeat the command without --continue");
            }
        }

        _offsets[broker][id] = begin;
        if (begin < end) _queues.Add((broker, id, begin, end));
    }

    private async IAsyncEnumerable<MessageRecord> ReadAsync(
        (string Broker, int Id, long Begin, long End) queue, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (broker, id, at, end) = queue;
        var batch = Math.Clamp(MessagesInMemory / _queues.Count, 4, LargestBatch);
        for (var pulling = PullAsync(broker, id, at, batch, cancellationToken); at < end;)
        {
            var pulled = await pulling;
            if (pulled.Messages.Count == 0)
            {
                _call.Note($"{broker} has deleted messages of queue {id} from offset {at} on before the command read them");
                _call.Session.ExitCode = ToolExit.Unreachable;
            }

            at = pulled.NextBeginOffset;
            // The broker reads the next batch while the caller handles this one.
            if (at < end) pulling = PullAsync(broker, id, at, batch, cancellationToken);
            foreach (var record in pulled.Messages.Where(one => one.QueueOffset < end)) yield return record;
        }
    }

    private bool IsWanted(MessageRecord record) =>
        record.StoreTimestamp >= _from && (_to == 0 || record.StoreTimestamp <= _to)
        && (_wanted.Tags is null || _wanted.Tags.Contains(MessageProperties.Get(record.Properties.Span, MessageProperties.Tags)))
        && (_wanted.Key is null || MessageProperties.Get(record.Properties.Span, MessageProperties.Keys)?.Split(' ')
        .Contains(_wanted.Key) == true)
        && _wanted.Filter?.Matches(record.Properties.Span) != false;

    private Task<long> SearchAsync(MessageQueue queue, long time) => _call.Admin.Topics
        .SearchOffsetAsync(_addresses[queue.BrokerName], _topic, queue.QueueId, DateTimeOffset.FromUnixTimeMilliseconds(time), _call.Token);

    private Task<PullResult> PullAsync(string broker, int id, long offset, int batch, CancellationToken cancellationToken) =>
        Outages.OutlastAsync(_call.Connection, async failure =>
        {
            if (failure is not null)
            {
                var route = await _call.Admin.GetRouteAsync(_topic, cancellationToken);
                _addresses[broker] = route?.BrokerDatas.FirstOrDefault(one => one.BrokerName == broker)?.BrokerAddrs.Values.FirstOrDefault()
                    ?? throw new RocketMQBrokerNotFoundException(broker);
            }

            var pulled = await new MessagePuller(_call.Connection, GroupNames.Tools)
                .PullAsync(_addresses[broker], _topic, id, offset, batch, cancellationToken: cancellationToken);
            // A slave that is behind ends before the range does. Going on would skip the rest of the queue.
            return pulled.NextBeginOffset > offset ? pulled : throw new RocketMQBrokerNotFoundException(broker);
        }, cancellationToken);
}
