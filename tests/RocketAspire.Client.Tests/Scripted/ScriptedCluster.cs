using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Scripted;

internal delegate ValueTask<RemotingCommand?> Answer(RemotingConnection connection, RemotingCommand request, CancellationToken token);

/// <summary>
/// Name servers and brokers in memory. A test decides what name servers tell, and may answer any request in a broker's place.
/// </summary>
internal sealed class ScriptedCluster : IAsyncDisposable
{
    public const string Topic = "Orders";

    private readonly ConcurrentDictionary<string, ScriptedBroker> _brokers = new(StringComparer.Ordinal);
    private readonly List<RemotingServer> _nameServers = [];

    /// <summary>As a client wants them.</summary>
    public string NameServers => string.Join(';', _nameServers.Select(static server => server.BoundEndpoints[0]));

    /// <summary>Brokers that no name server tells.</summary>
    public ConcurrentDictionary<string, bool> Hidden { get; } = new(StringComparer.Ordinal);

    /// <summary>What the name server of that number tells instead of the truth; null: that it knows no such topic.</summary>
    public Func<int, string, TopicRouteData?, TopicRouteData?> Telling { get; set; } = static (_, _, route) => route;

    public ConcurrentQueue<(int NameServer, string Topic)> Asked { get; } = [];

    public ScriptedBroker this[string name] => _brokers[name];

    public static async Task<ScriptedCluster> StartAsync(int nameServers, int queues, params string[] brokers)
    {
        var cluster = new ScriptedCluster();
        for (var i = 0; i < nameServers; i++) await cluster.StartNameServerAsync(port: 0);
        foreach (var name in brokers) cluster._brokers[name] = await ScriptedBroker.StartAsync(name, queues);
        return cluster;
    }

    public async Task StartNameServerAsync(int port)
    {
        var number = _nameServers.Count;
        _nameServers.Add(await ServeAsync([RequestCode.GetRouteinfoByTopic], (_, request, _) => new(Tell(number, request)), port));
    }

    /// <param name="port">0: any free one.</param>
    public static Task<RemotingServer> ServeAsync(IEnumerable<int> codes, Answer answer, int port = 0) =>
        RemotingServer.StartAsync(
            [new IPEndPoint(IPAddress.Loopback, port)],
            new RequestDispatcher(codes.Select(code => new Processor(code, answer)), NullLogger.Instance),
            new() { StopGrace = TimeSpan.Zero, Time = TestClock.Current },
            NullLoggerFactory.Instance,
            CancellationToken.None);

    public RocketMQProducerOptions Producer() => new()
    {
        NameServers = NameServers,
        Group = "producers",
        StopGrace = TimeSpan.FromSeconds(1),
    };

    public RocketMQConsumerOptions Consumer() => new()
    {
        NameServers = NameServers,
        Group = "consumers",
        Subscriptions = [Topic],
        ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
        PollTimeout = TimeSpan.FromSeconds(5),
        PersistInterval = TimeSpan.FromMilliseconds(100),
        StopGrace = TimeSpan.FromSeconds(1),
    };

    public async ValueTask DisposeAsync()
    {
        foreach (var broker in _brokers.Values) await broker.DisposeAsync();
        foreach (var server in _nameServers) await server.DisposeAsync();
    }

    public TopicRouteData? Route(string topic)
    {
        var brokers = _brokers.Values.Where(broker => !Hidden.ContainsKey(broker.Name) && broker.QueuesOf(topic) > 0).ToList();
        if (brokers.Count == 0) return null;
        return new()
        {
            QueueDatas = [.. brokers.Select(broker => new QueueData
            {
                BrokerName = broker.Name,
                ReadQueueNums = broker.QueuesOf(topic),
                WriteQueueNums = broker.QueuesOf(topic),
                Perm = PermName.ReadWrite,
            })],
            BrokerDatas = [.. brokers.Select(static broker => new BrokerData
            {
                Cluster = "c",
                BrokerName = broker.Name,
                BrokerAddrs = new() { [broker.BrokerId] = broker.Address },
            })],
        };
    }

    private RemotingCommand Tell(int nameServer, RemotingCommand request)
    {
        var topic = request.ExtFields["topic"] ?? "";
        // Clients probe a quiet connection with the template topic.
        if (topic != Protocol.Messages.TopicNames.SystemDefault) Asked.Enqueue((nameServer, topic));
        var route = Telling(nameServer, topic, Route(topic));
        return route is null
            ? request.CreateResponse(ResponseCode.TopicNotExist, $"No topic route info in name server for the topic: {topic}")
            : request.CreateResponse(ResponseCode.Success, body: route.Encode(quoteKeys: false));
    }

    private sealed class Processor(int code, Answer answer) : IRequestProcessor
    {
        public int Code => code;

        public ValueTask<RemotingCommand?> ProcessAsync(
            RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken) =>
            answer(connection, request, cancellationToken);
    }
}
