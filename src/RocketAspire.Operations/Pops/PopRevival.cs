using System.Diagnostics;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Operations.Pops;

/// <summary>Makes brokers hand messages to a popping group again.</summary>
/// <remarks>
/// No client can send to the retry topic of a popping group: brokers take its name for that of another group, or refuse it. So this class
/// asks for a short invisible time for the original message, after which the broker itself copies the message there.
/// </remarks>
internal sealed class PopRevival(OperationContext call, string group)
{
    private const long InvisibleMs = 1000;
    private const int Batch = 32;

    /// <summary>Apache's brokers need about five seconds.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    // The next unread offset of each queue in which a copy may appear.
    private readonly Dictionary<(BrokerEndpoint Master, string Topic, int Queue), long> _next = [];
    private readonly List<(BrokerEndpoint Master, string Id)> _open = [];
    private readonly Dictionary<string, List<BrokerEndpoint>> _masters = [];

    public int OpenCount => _open.Count;

    /// <summary>The topics in which a broker may store the retry of a message of that topic.</summary>
    public static string[] RetryTopics(string topic, string group) => PopTopics.IsRetry(topic)
        ? [topic]
        : [PopTopics.StoredRetry(topic, group, v2: false), PopTopics.StoredRetry(topic, group, v2: true)];

    public async Task<(BrokerEndpoint Master, StoredMessage Message)> FindAsync(StoredMessage message)
    {
        var topic = message.OriginalTopic;
        if (!_masters.TryGetValue(topic, out var masters))
        {
            var route = await Lookup.TopicAsync(call, topic).ConfigureAwait(false);
            _masters[topic] = masters = [.. route.BrokerDatas.Where(static one => one.MasterAddress is not null)
                .Select(static one => new BrokerEndpoint(one.Cluster, one.BrokerName, 0, one.MasterAddress!))];
        }

        foreach (var master in masters.OrderByDescending(one => one.Address == message.Record.StoreHost.ToString()))
        {
            var found = await call.Admin.Messages.FindAtAsync(master.Address, topic, message.Id, call.Token).ConfigureAwait(false);
            // Messages that an application sent with one id may differ.
            foreach (var original in found.Where(one => one.Body.Span.SequenceEqual(message.Record.Body.Span)))
                if (await IsInQueueAsync(master, original).ConfigureAwait(false)) return (master, new(original));
        }

        throw new OperationException(Refusals.NoOriginal, group, topic, message.Id);
    }

    public async Task RequestAsync((BrokerEndpoint Master, StoredMessage Message) original)
    {
        var (master, record) = (original.Master, original.Message.Record);
        foreach (var topic in RetryTopics(record.Topic, group))
        {
            // With useSeparateRetryQueue a retry keeps the number of its queue.
            foreach (var queue in ((int[])[0, record.QueueId]).Where(queue => !_next.ContainsKey((master, topic, queue))))
            {
                _next[(master, topic, queue)] = await call.Admin.GetMaxOffsetAsync(master.Address, topic, queue, call.Token)
                    .ConfigureAwait(false);
            }
        }

        var now = call.Connection.Options.Time.GetUtcNow().ToUnixTimeMilliseconds();
        var header = new ChangeInvisibleTimeRequestHeader
        {
            ConsumerGroup = group,
            Topic = record.Topic,
            QueueId = record.QueueId,
            Offset = record.QueueOffset,
            InvisibleTime = InvisibleMs,
            // The receipt lies in the past, so that it matches no open delivery.
            ExtraInfo =
                new PopReceipt(record.QueueOffset, now - 60_000, InvisibleMs, 0, 0, master.BrokerName, record.QueueId, record.QueueOffset)
                .ToString(),
        };
        await call.Admin.Calls.DemandAsync(master.Address, RequestCode.ChangeMessageInvisibletime, header.ToExtFields(), call.Token)
            .ConfigureAwait(false);
        _open.Add((master, original.Message.Id));
    }

    /// <summary>Waits until the retry topics have a copy for each request, and returns where the copies are.</summary>
    /// <exception cref="OperationException">A copy has not appeared in time.</exception>
    public async Task<IReadOnlyList<SendResult>> ConfirmAsync()
    {
        var copies = new List<SendResult>();
        for (var begin = Stopwatch.GetTimestamp(); _open.Count > 0;)
        {
            if (Stopwatch.GetElapsedTime(begin) > Limit)
                throw new OperationException(Refusals.NotRevived, _open[0].Master.BrokerName, $"{_open.Count}", group);
            await Task.Delay(Pause, call.Token).ConfigureAwait(false);
            foreach (var ((master, topic, queue), from) in _next.ToList())
            {
                if (await call.Admin.GetMaxOffsetAsync(master.Address, topic, queue, call.Token).ConfigureAwait(false) <= from) continue;
                await foreach (var record in MessageFinder.ReadQueueAsync(call, master.Address, (topic, queue), from, Batch)
                    .ConfigureAwait(false))
                {
                    _next[(master, topic, queue)] = record.QueueOffset + 1;
                    var copy = new StoredMessage(record);
                    if (!_open.Remove((master, copy.Id))) continue;
                    copies.Add(new(
                        SendStatus.Ok, copy.Id, copy.Received.OffsetMessageId, new(topic, master.BrokerName, queue), record.QueueOffset,
                            null));
                    begin = Stopwatch.GetTimestamp();
                }
            }
        }

        return copies;
    }

    /// <summary>The index still finds the messages of a deleted topic, whose queue offsets a new topic of that name uses again.</summary>
    private async Task<bool> IsInQueueAsync(BrokerEndpoint master, MessageRecord record)
    {
        var end = await call.Admin.GetMaxOffsetAsync(master.Address, record.Topic, record.QueueId, call.Token).ConfigureAwait(false);
        if (end <= record.QueueOffset) return false;
        var stored = await MessageFinder.ReadQueueAsync(call, master.Address, (record.Topic, record.QueueId), record.QueueOffset, batch: 1)
            .FirstOrDefaultAsync(call.Token).ConfigureAwait(false);
        return stored?.PhysicalOffset == record.PhysicalOffset;
    }
}
