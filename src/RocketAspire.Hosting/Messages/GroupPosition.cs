using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Hosting.Messages;

/// <summary>How far a consumer group was in one topic and its retry topics on one broker, at the time of <see cref="ReadAsync"/>.</summary>
internal sealed class GroupPosition(BrokerReading broker, string topic, string group)
{
    public const string Broadcasting = "BROADCASTING";

    private readonly Dictionary<(string Topic, int Id), long> _offsets = [];
    private long? _liteBacklog;

    public BrokerReading Broker => broker;

    /// <summary>Null when no consumer is connected.</summary>
    public ConsumerConnections? Members { get; private set; }

    /// <summary>The messages that consumers could have or had at that time.</summary>
    public long Ready { get; private set; }

    private bool IsBroadcast => Members?.MessageModel == Broadcasting;

    private string[] Sources =>
        [topic, TopicNames.Retry(group), PopTopics.StoredRetry(topic, group, v2: false), PopTopics.StoredRetry(topic, group, v2: true)];

    public async Task<GroupPosition> ReadAsync()
    {
        var (admin, token) = (broker.Call.Admin, broker.Call.Token);
        Members = await admin.Groups.GetConnectionsAtAsync(broker.Address, group, token).ConfigureAwait(false);
        var settings = (await broker.Groups.ConfigureAwait(false)).GetValueOrDefault(group);
        if (settings is not null && GroupAttributes.LiteTopicOf(settings) == topic)
        {
            _liteBacklog = Ready = (await admin.Groups.GetLiteInfoAsync(broker.Address, group, token).ConfigureAwait(false)).Backlog;
            return this;
        }

        await broker.Offsets.ConfigureAwait(false);
        var queues = await QueuesAsync().ConfigureAwait(false);
        foreach (var queue in queues)
            _offsets[(queue.Topic, queue.Id)] = IsBroadcast ? 0 : await broker.OffsetAsync(group, queue).ConfigureAwait(false);
        foreach (var behind in queues.Where(queue => Left(queue) > 0).GroupBy(static queue => queue.Topic))
            await AskMembersAsync(behind.Key, behind).ConfigureAwait(false);
        Ready = queues.Sum(Left);
        return this;
    }

    /// <summary>Counts what lies beyond the position now, and what comes again later.</summary>
    /// <remarks>
    /// A failed message goes from its topic to a waiting queue, and from there to a retry topic. Each step adds before it removes. The
    /// position, the progress of the waiting queues and the ends of the retry topics are read in that order, so no message slips through.
    /// </remarks>
    public async Task<(long Ready, long Later)> CountLeftAsync()
    {
        if (_liteBacklog is { } lite) return (lite, 0);
        await broker.Runtime.ConfigureAwait(false);
        var queues = await QueuesAsync().ConfigureAwait(false);
        var retries = queues.FindAll(queue => queue.Topic == TopicNames.Retry(group));
        return (queues.Sum(Left), await new PendingRetries(broker, topic, group).CountAsync(Sources, retries).ConfigureAwait(false));
    }

    private long Left(QueueRange queue) => queue.CountFrom(_offsets.GetValueOrDefault((queue.Topic, queue.Id)));

    private async Task<List<QueueRange>> QueuesAsync()
    {
        List<QueueRange> queues = [];
        foreach (var source in Sources.Distinct()) queues.AddRange(await broker.QueuesAsync(source).ConfigureAwait(false));
        return queues;
    }

    /// <summary>Consumers commit their progress only every few seconds, and those of a broadcast never do.</summary>
    private async Task AskMembersAsync(string source, IEnumerable<QueueRange> queues)
    {
        if (Members is not { Connections.Count: > 0 }) return;
        var fields = new GetConsumerStatusRequestHeader(source, group, ClientAddr: null).ToExtFields();
        var request = RemotingCommand.CreateRequest(RequestCode.InvokeBrokerToGetConsumerStatus, fields);
        try
        {
            var answer = await broker.Call.Connection.DemandAsync(broker.Address, request, broker.Call.Token).ConfigureAwait(false);
            var clients = ConsumerStatusBody.Decode(answer.Body.Span).Clients;
            if (clients.Count < (IsBroadcast ? Members.Connections.Count : 1)) return;
            foreach (var queue in queues)
            {
                var reported = clients.Select(client =>
                    client.Value.FirstOrDefault(one => one.Key.BrokerName == broker.Group && one.Key.QueueId == queue.Id).Value);
                _offsets[(source, queue.Id)] = IsBroadcast ? reported.Min() : Math.Max(_offsets[(source, queue.Id)], reported.Max());
            }
        }
        catch (Exception e) when (e is RocketMQException or RemotingTimeoutException or FastJsonException)
        {
            // Not each kind of client answers. The broker's offsets follow a little later.
        }
    }
}
