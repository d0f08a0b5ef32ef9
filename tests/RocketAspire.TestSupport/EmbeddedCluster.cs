using RocketAspire.Broker;
using RocketAspire.Client;
using RocketAspire.Local;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport.Disks;

namespace RocketAspire.TestSupport;

/// <summary>A name server and brokers of our own in this process; brokers can be stopped and started again where they were.</summary>
public sealed class EmbeddedCluster : IAsyncDisposable
{
    // Short times, and Apache's defaults for queues and recall instead of those of a local cluster.
    private const string Settings = """
        transactionTimeOut=500
        transactionCheckInterval=300
        messageDelayLevel=1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s
        defaultTopicQueueNums=8
        recallMessageEnable=false

        """;

    private readonly TimeProvider _time = TestClock.Current;
    private readonly TemporaryFolder _folder = new();
    private readonly InProcessCluster _nodes;
    private readonly RocketMQConnection _connection;
    private readonly List<IAsyncDisposable> _parts = [];

    private EmbeddedCluster(string extra, IEnumerable<string> brokers)
    {
        var plan = TestPlans.Of(brokers.Select(TestPlans.Master), Settings + extra) with { ClusterName = "Embedded" };
        var options = new InProcessOptions { Time = _time, NameServerTime = _time, Device = static _ => new UnsyncedDevice() };
        _nodes = new(PlacedCluster.InFreeBlock(plan, _folder.Path), options);
        _connection = new(new RocketMQClientOptions { NameServers = [NameServers], RequestTimeout = Eventually.Limit, Time = _time });
        Admin = new RocketMQAdmin(_connection);
    }

    public string NameServers => _nodes.Topology.NameServerList;

    public RocketMQAdmin Admin { get; }

    public RocketMQConnection Connection => _connection;

    public static Task<EmbeddedCluster> StartAsync(params string[] brokers) => StartWithAsync("", brokers);

    /// <param name="extra">Further lines of each broker.conf.</param>
    /// <param name="brokers">Names of masters; broker-a when none are given.</param>
    public static async Task<EmbeddedCluster> StartWithAsync(string extra, params string[] brokers)
    {
        var cluster = new EmbeddedCluster(extra, brokers.DefaultIfEmpty("broker-a"));
        try
        {
            await cluster._nodes.StartAsync(Eventually.Limit, Ct);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public string Address(string broker = "broker-a") => _nodes[broker].Address;

    internal EmbeddedBroker Broker(string broker = "broker-a") =>
        _nodes[broker].Broker ?? throw new InvalidOperationException($"{broker} is stopped");

    /// <summary>Returns when the name server knows the broker again.</summary>
    public async Task StartBrokerAsync(string name)
    {
        await _nodes[name].StartAsync(Ct);
        await Broker(name).Registered.WaitAsync(Eventually.Limit, _time, Ct);
    }

    public Task StopBrokerAsync(string name) => _nodes[name].StopAsync();

    /// <summary>Puts the name server and the brokers behind a relay, which ends with the cluster.</summary>
    public NetworkRelay StartRelay() => Own(new NetworkRelay(NameServers, _nodes.Brokers.Select(static broker => broker.Address)));

    /// <summary>Ends the part before the nodes.</summary>
    public T Own<T>(T part)
        where T : IAsyncDisposable
    {
        _parts.Add(part);
        return part;
    }

    /// <summary>A topic on all brokers, known to the name server when this returns.</summary>
    /// <param name="queues">The queues on each broker.</param>
    /// <param name="topic">Null: a new name.</param>
    /// <param name="type">The attribute message.type; null: none.</param>
    public async Task<string> TopicAsync(int queues = 4, string? topic = null, string? type = null)
    {
        topic ??= $"Topic-{Guid.NewGuid():N}";
        foreach (var broker in _nodes.Brokers)
        {
            await Admin.CreateTopicAsync(
                broker.Address,
                new TopicConfig
                {
                    TopicName = topic,
                    ReadQueueNums = queues,
                    WriteQueueNums = queues,
                    Perm = PermName.ReadWrite,
                    Attributes = type is null ? null : new(StringComparer.Ordinal) { [TopicAttributes.MessageType] = type },
                },
                Ct
            );
        }
        await Eventually.TrueAsync($"a route for {topic} to all brokers", async () =>
            (await Admin.GetRouteAsync(topic, Ct))?.QueueDatas.Count(data => data.WriteQueueNums == queues) == _nodes.Brokers.Count
        );
        return topic;
    }

    /// <summary>All messages of a topic, over all queues of the brokers that run.</summary>
    public async Task<List<RocketMQReceivedMessage>> ReadAsync(string topic)
    {
        var puller = new MessagePuller(_connection);
        var messages = new List<RocketMQReceivedMessage>();
        var route = await Admin.GetRouteAsync(topic, Ct);
        foreach (var data in route?.QueueDatas ?? [])
        {
            if (_nodes[data.BrokerName].Broker is null) continue;
            for (var queue = 0; queue < data.ReadQueueNums; queue++)
            {
                var offset = 0L;
                while (
                    await puller.PullAsync(Address(data.BrokerName), topic, queue, offset, cancellationToken: Ct)
                        is { Status: PullStatus.Found } found
                )
                {
                    messages.AddRange(found.Messages.Select(record => new RocketMQReceivedMessage(record, data.BrokerName)));
                    offset = found.NextBeginOffset;
                }
            }
        }

        return messages;
    }

    /// <summary>As the other, once so many are there: what is acknowledged by a broker that flushes later is seen a moment later.</summary>
    public async Task<List<RocketMQReceivedMessage>> ReadAsync(string topic, int count)
    {
        List<RocketMQReceivedMessage> messages = [];
        await Eventually.TrueAsync($"{count} messages of {topic}", async () => (messages = await ReadAsync(topic)).Count >= count);
        return messages;
    }

    public RocketMQProducerOptions Producer(string group = "producers") =>
        new()
        {
            NameServers = NameServers,
            Group = group,
            Time = _time,
            RouteInterval = TimeSpan.FromSeconds(1),
            HeartbeatInterval = TimeSpan.FromSeconds(5),
        };

    /// <summary>From the first message on, with short times.</summary>
    public RocketMQConsumerOptions Consumer(string topic, string? group = null) => new()
    {
        NameServers = NameServers,
        Group = group ?? $"group-{Guid.NewGuid():N}",
        Subscriptions = [topic],
        Time = _time,
        ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
        RouteInterval = TimeSpan.FromSeconds(1),
        HeartbeatInterval = TimeSpan.FromSeconds(5),
        RebalanceInterval = TimeSpan.FromSeconds(2),
        PollTimeout = TimeSpan.FromSeconds(5),
    };

    /// <summary>Where a group stands in a queue.</summary>
    public async Task<long> ProgressAsync(string group, MessageQueue queue)
    {
        var request = RemotingCommand.CreateRequest(
            RequestCode.QueryConsumerOffset,
            new QueryConsumerOffsetRequestHeader(group, queue.Topic, queue.QueueId).ToExtFields()
        );
        return (await _connection.AskAsync(Address(queue.BrokerName), request, Ct)).ExtFields.GetInt64("offset", -1);
    }

    public async ValueTask DisposeAsync()
    {
        await _connection.DisposeAsync();
        foreach (var part in _parts) await part.DisposeAsync();
        await _nodes.DisposeAsync();
        _folder.Dispose();
    }
}
