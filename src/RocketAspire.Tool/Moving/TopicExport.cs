using System.Runtime.CompilerServices;
using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Protocol.Filtering;
using RocketAspire.Protocol.Messages;
using RocketAspire.Tool.Operations;

namespace RocketAspire.Tool.Moving;

/// <summary>A message of an export.</summary>
/// <param name="Next">The position after it.</param>
internal sealed record ExportedRecord(string Broker, MessageRecord Record, ExportPosition Next);

/// <summary>Reads the messages that a topic has at the start, queue by queue, and selects them by time, key, tag and filter.</summary>
/// <remarks>The tool filters by itself, because brokers limit the answers of their index and may have SQL filters turned off.</remarks>
internal sealed class TopicExport
{
    private const int Batch = 256;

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
    private readonly Dictionary<string, string> _addresses = [];

    private TopicExport(OperationCall call, string topic)
    {
        (_call, _topic) = (call, topic);
        _from = call.Get(Continue)?.From ?? Math.Max(0, call.Get(From)?.ToUnixTimeMilliseconds() ?? 0);
        _to = call.Get(Continue)?.To ?? Math.Max(call.Has(Until) ? 1 : 0, call.Get(Until)?.ToUnixTimeMilliseconds() ?? 0);
        _wanted = (call.Get(Key), call.Get(Tags) is { } tags and not "*" ? tags.Split("||", StringSplitOptions.TrimEntries)
            : null, call.Get(Filter));
    }

    public static IReadOnlyList<Input> Inputs { get; } = [From, Until, Key, Tags, Filter, Continue, Pace.Rate];

    /// <summary>The number of messages in the range of times, before the other conditions.</summary>
    public long Total => _queues.Sum(static queue => queue.End - queue.Begin);

    /// <summary>The options by which a later command continues when no message has arrived; null: as this command.</summary>
    public string? Start => _call.Get(Continue)?.ToOption();

    /// <summary>Finds the range of each queue.</summary>
    public static async Task<TopicExport> OpenAsync(OperationCall call, string topic)
    {
        var export = new TopicExport(call, topic);
        if (export._to > 0 && export._from > export._to) throw ToolException.WrongArgument("--from lies after --to");
        var route = await Lookup.TopicAsync(call, topic).ConfigureAwait(false);
        foreach (var name in route.BrokerDatas.Where(static one => one.MasterAddress is null).Select(static one => one.BrokerName))
            call.Session.AddGap($"the master of {name}", new ToolException(ToolExit.Unreachable, "its slave may lack the newest messages"));
        foreach (var broker in route.BrokerDatas) export._addresses[broker.BrokerName] = broker.BrokerAddrs.Values.First();
        var start = call.Get(Continue);
        if (start is not null && start.Topic != ExportPosition.MarkOf(topic))
            throw ToolException.WrongArgument("--continue: the position belongs to another topic");
        var queues = await call.Admin.Topics.GetStatusAsync(topic, call.Token).ConfigureAwait(false);
        if (start is not null && !queues.Any(one => (one.Key.BrokerName, one.Key.QueueId) == (start.Broker, start.Queue)))
            throw new OperationException(Refusals.NoQueue, topic, $"{start.Queue}", start.Broker);
        foreach (var (queue, bounds) in queues.SkipWhile(one => start is not null
            && (one.Key.BrokerName, one.Key.QueueId) != (start.Broker, start.Queue)))
        {
            // Brokers before 5.0 return the nearest message, or any of those with that time. So both ends get a margin.
            var begin = export._from == 0 ? bounds.MinOffset : await export.SearchAsync(queue, export._from - 1).ConfigureAwait(false) - 1;
            var end = export._to == 0 ? bounds.MaxOffset : await export.SearchAsync(queue, export._to + 2).ConfigureAwait(false) + 1;
            (begin, end) = (Math.Max(begin, bounds.MinOffset), Math.Min(end, bounds.MaxOffset));
            if ((queue.BrokerName, queue.QueueId) == (start?.Broker, start?.Queue)) begin = start!.Offset;
            if (begin < end) export._queues.Add((queue.BrokerName, queue.QueueId, begin, end));
        }

        return export;
    }

    /// <param name="progress">Receives the number of messages read so far, selected or not.</param>
    public async IAsyncEnumerable<ExportedRecord> ReadAsync(
        Action<long> progress, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (puller, before, mark) = (new MessagePuller(_call.Connection, GroupNames.Tools), 0L, ExportPosition.MarkOf(_topic));
        foreach (var (broker, id, begin, end) in _queues)
        {
            var at = begin;
            for (var pulling = PullAsync(puller, broker, id, at, cancellationToken); at < end;)
            {
                var pulled = await pulling.ConfigureAwait(false);
                if (pulled.Messages.Count == 0)
                    _call.Note($"{broker} has deleted messages of queue {id} from offset {at} on before the command read them");
                at = pulled.NextBeginOffset;
                // The broker reads the next batch while the caller handles this one.
                if (at < end) pulling = PullAsync(puller, broker, id, at, cancellationToken);
                progress(before + Math.Min(at, end) - begin);
                foreach (var record in pulled.Messages.Where(one => one.QueueOffset < end && IsWanted(one)))
                    yield return new(broker, record, new(mark, broker, id, record.QueueOffset + 1, _from, _to));
            }

            before += end - begin;
        }
    }

    private bool IsWanted(MessageRecord record) =>
        record.StoreTimestamp >= _from && (_to == 0 || record.StoreTimestamp <= _to)
        && (_wanted.Tags is null || _wanted.Tags.Contains(MessageProperties.Get(record.Properties.Span, MessageProperties.Tags)))
        && (_wanted.Key is null || MessageProperties.Get(record.Properties.Span, MessageProperties.Keys)?.Split(' ')
        .Contains(_wanted.Key) == true)
        && _wanted.Filter?.Matches(record.Properties.Span) != false;

    private Task<long> SearchAsync(Protocol.Bodies.MessageQueue queue, long time) => _call.Admin.Topics
        .SearchOffsetAsync(_addresses[queue.BrokerName], _topic, queue.QueueId, DateTimeOffset.FromUnixTimeMilliseconds(time), _call.Token);

    private Task<PullResult> PullAsync(MessagePuller puller, string broker, int id, long offset, CancellationToken cancellationToken) =>
        Outages.OutlastAsync(_call.Connection, async failure =>
        {
            if (failure is not null)
            {
                var route = await _call.Admin.GetRouteAsync(_topic, cancellationToken).ConfigureAwait(false);
                _addresses[broker] = route?.BrokerDatas.FirstOrDefault(one => one.BrokerName == broker)?.BrokerAddrs.Values.FirstOrDefault()
                    ?? throw new RocketMQBrokerNotFoundException(broker);
            }

            var pulled = await puller.PullAsync(_addresses[broker], _topic, id, offset, Batch, cancellationToken: cancellationToken)
                .ConfigureAwait(false);
            // A slave that is behind ends before the range does. Going on would skip the rest of the queue.
            return pulled.NextBeginOffset > offset ? pulled : throw new RocketMQBrokerNotFoundException(broker);
        }, cancellationToken);
}
