using RocketAspire.Client;
using RocketAspire.Operations.Reading;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Hosting.Messages;

/// <summary>How far a consumer group was in one topic and its retry topics on one broker, at the time of <see cref="ReadAsync"/>.</summary>
internal sealed class GroupPosition(BrokerReading broker, string topic, string group)
{
    public const string Broadcasting = "BROADCASTING";

    private const int MostSkipped = 32;

    private readonly Dictionary<(string Topic, int Id), long> _offsets = [];
    private readonly Dictionary<int, long> _skipped = [];
    private bool _isLite;

    public BrokerReading Broker => broker;

    /// <summary>Null when no consumer is connected.</summary>
    public ConsumerConnections? Members { get; private set; }

    /// <summary>The messages that consumers could have or had at that time.</summary>
    public long Ready { get; private set; }

    private bool IsBroadcast => Members?.MessageModel == Broadcasting;

    /// <summary>Asks the members how far they are in a topic. Null when none answers.</summary>
    public static async Task<ConsumerStatusBody?> TryAskStatusAsync(BrokerReading broker, string source, string group)
    {
        var fields = new GetConsumerStatusRequestHeader(source, group, ClientAddr: null).ToExtFields();
        var request = RemotingCommand.CreateRequest(RequestCode.InvokeBrokerToGetConsumerStatus, fields);
        try
        {
            var answer = await broker.Call.Connection.DemandAsync(broker.Address, request, broker.Call.Token).ConfigureAwait(false);
            return ConsumerStatusBody.Decode(answer.Body.Span);
        }
        catch (Exception e) when (e is RocketMQException or RemotingTimeoutException or FastJsonException)
        {
            // Not each kind of client answers. The broker's offsets follow a little later.
            return null;
        }
    }

    public async Task<GroupPosition> ReadAsync()
    {
        var call = broker.Call;
        Members = await call.Admin.Groups.GetConnectionsAtAsync(broker.Address, group, call.Token).ConfigureAwait(false);
        var groups = await broker.Groups.ConfigureAwait(false);
        _isLite = groups.TryGetValue(group, out var settings) && GroupAttributes.LiteTopicOf(settings) == topic;
        if (_isLite)
        {
            var lite = await call.Admin.Groups.GetLiteInfoAsync(broker.Address, group, call.Token).ConfigureAwait(false);
            Ready = lite.Backlog;
            return this;
        }

        var stored = await broker.Offsets.ConfigureAwait(false);
        var queues = await QueuesAsync().ConfigureAwait(false);
        foreach (var queue in queues)
        {
            var offset = IsBroadcast ? null : stored.Of(queue.Topic, group, queue.Id);
            _offsets[(queue.Topic, queue.Id)] = offset ?? 0;
        }

        var unfinished = queues.FindAll(queue => Left(queue) > 0);
        foreach (var ofSource in unfinished.GroupBy(static queue => queue.Topic))
            await AskMembersAsync(ofSource.Key, ofSource).ConfigureAwait(false);
        foreach (var queue in unfinished.Where(queue => queue.Topic == topic)) await SkipOtherTagsAsync(queue).ConfigureAwait(false);
        Ready = queues.Sum(Left);
        return this;
    }

    /// <summary>The offset before which the group had finished all messages of one of the topic's queues.</summary>
    public long OffsetOf(int queueId) => _offsets.GetValueOrDefault((topic, queueId));

    /// <summary>As <see cref="OffsetOf"/>, but before the messages of other tags that no member has passed yet.</summary>
    public long ReachedOffsetOf(int queueId) => OffsetOf(queueId) - _skipped.GetValueOrDefault(queueId);

    /// <summary>Counts what lies beyond the position now, and what comes again later.</summary>
    /// <param name="stopsAtFirst">Whether it is enough to know that a retry waits.</param>
    /// <remarks>The order of the requests is the one that <see cref="PendingRetries"/> needs, so that no message slips through.</remarks>
    public async Task<(long Ready, RetryCount Later)> CountLeftAsync(RetryCache cache, bool stopsAtFirst)
    {
        if (_isLite) return (Ready, new(0, null));
        var pending = new PendingRetries(broker, cache, topic, group) { Leads = broker.Leads, StopsAtFirst = stopsAtFirst };
        await pending.ReadProgressAsync().ConfigureAwait(false);
        var queues = await QueuesAsync().ConfigureAwait(false);
        var retries = queues.FindAll(queue => queue.Topic == TopicNames.Retry(group));
        var later = await pending.CountAsync(retries).ConfigureAwait(false);
        return (queues.Sum(Left), later);
    }

    private long Left(QueueRange queue) => queue.From(_offsets.GetValueOrDefault((queue.Topic, queue.Id))).Count;

    private async Task<List<QueueRange>> QueuesAsync()
    {
        List<QueueRange> queues = [];
        foreach (var source in PendingRetries.SourcesOf(topic, group).Distinct())
            queues.AddRange(await broker.FilledQueuesAsync(source).ConfigureAwait(false));
        return queues;
    }

    /// <summary>Consumers commit their progress only every few seconds, and those of a broadcast never do.</summary>
    private async Task AskMembersAsync(string source, IEnumerable<QueueRange> queues)
    {
        var memberCount = Members?.Connections.Count ?? 0;
        if (memberCount == 0) return;
        if (await TryAskStatusAsync(broker, source, group).ConfigureAwait(false) is not { } status) return;
        var neededAnswers = IsBroadcast ? memberCount : 1;
        if (status.Clients.Count < neededAnswers) return;
        foreach (var queue in queues)
        {
            var key = (source, queue.Id);
            var reported = ReportedOffsets(status, queue.Id);
            _offsets[key] = IsBroadcast ? reported.Min() : Math.Max(_offsets[key], reported.Max());
        }
    }

    /// <summary>A member passes the messages of other tags only when its waiting pull ends, up to 20 s later.</summary>
    private async Task SkipOtherTagsAsync(QueueRange queue)
    {
        var filter = Members?.Subscriptions.FirstOrDefault(one => one.Topic == topic);
        if (filter is not { IsTagType: true, Tags.Count: > 0 }) return;
        var left = queue.From(OffsetOf(queue.Id)).Take(MostSkipped);
        var messages = await broker.PullAsync(left, record => new RocketMQReceivedMessage(record, broker.Group!)).ConfigureAwait(false);
        var ofOthers = messages.TakeWhile(message => !filter.Tags.Contains(message.Tag));
        if (ofOthers.LastOrDefault() is not { } last) return;
        _skipped[queue.Id] = last.QueueOffset + 1 - OffsetOf(queue.Id);
        _offsets[(topic, queue.Id)] = last.QueueOffset + 1;
    }

    /// <summary>One offset for each client; 0 for a client that doesn't have the queue.</summary>
    private IEnumerable<long> ReportedOffsets(ConsumerStatusBody status, int queueId)
    {
        foreach (var (_, offsets) in status.Clients)
            yield return offsets.FirstOrDefault(one => one.Key.BrokerName == broker.Group && one.Key.QueueId == queueId).Value;
    }
}
