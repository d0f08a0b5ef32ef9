using System.Collections.Concurrent;
using System.Net;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Client.Tests.Scripted;

/// <summary>Does what a request asks for, and gives the answer.</summary>
internal delegate ValueTask<RemotingCommand?> Work();

/// <summary>A broker in memory that does what its script says, and otherwise what a broker does.</summary>
internal sealed class ScriptedBroker(string name, int queues) : IAsyncDisposable
{
    private static readonly int[] Codes =
    [
        RequestCode.SendMessageV2, RequestCode.PullMessage, RequestCode.HeartBeat, RequestCode.UnregisterClient,
        RequestCode.GetConsumerListByGroup, RequestCode.QueryConsumerOffset, RequestCode.UpdateConsumerOffset, RequestCode.GetMaxOffset,
        RequestCode.GetMinOffset, RequestCode.LockBatchMq, RequestCode.UnlockBatchMq, RequestCode.ConsumerSendMsgBack,
        RequestCode.EndTransaction, RequestCode.GetConsumerRunningInfo, RequestCode.PopMessage, RequestCode.AckMessage,
        RequestCode.ChangeMessageInvisibletime,
    ];

    private readonly ConcurrentDictionary<RemotingConnection, string> _connections = new();
    private RemotingServer? _server;

    public string Name => name;

    /// <summary>0: the master.</summary>
    public long BrokerId { get; set; }

    public string Address { get; private set; } = "";

    public BrokerContent Content { get; } = new(queues);

    /// <summary>May answer in the broker's place, before or after the work is done; null: it does its work.</summary>
    public Func<RemotingConnection, RemotingCommand, Work, ValueTask<RemotingCommand?>>? Script { get; set; }

    public ConcurrentQueue<RemotingCommand> Requests { get; } = [];

    /// <summary>Connections on which that client has sent a heartbeat.</summary>
    public IEnumerable<RemotingConnection> ConnectionsOf(string clientId) =>
        _connections.Where(pair => pair.Key.IsOpen && pair.Value == clientId).Select(static pair => pair.Key);

    public static async Task<ScriptedBroker> StartAsync(string name, int queues)
    {
        var broker = new ScriptedBroker(name, queues);
        await broker.StartAsync(port: 0);
        return broker;
    }

    public int QueuesOf(string topic) => Content.QueuesOf(topic);

    public int Count(int code) => Requests.Count(request => request.Code == code);

    /// <summary>Ends it with all its connections; what it stored stays.</summary>
    public async Task StopAsync()
    {
        if (_server is not { } server) return;
        _server = null;
        server.Abort();
        await server.DisposeAsync();
    }

    /// <summary>Starts it where it was.</summary>
    public Task StartAgainAsync() => StartAsync(IPEndPoint.Parse(Address).Port);

    public async ValueTask DisposeAsync() => await StopAsync();

    private async Task StartAsync(int port)
    {
        _server = await ScriptedCluster.ServeAsync(Codes, AnswerAsync, port);
        Address = _server.BoundEndpoints[0].ToString();
        Content.Host = _server.BoundEndpoints[0];
    }

    private async ValueTask<RemotingCommand?> AnswerAsync(RemotingConnection connection, RemotingCommand request, CancellationToken token)
    {
        Requests.Enqueue(request);
        if (request.Code == RequestCode.HeartBeat)
            _connections[connection] = Protocol.Bodies.HeartbeatData.Decode(request.Body.Span).ClientId;
        ValueTask<RemotingCommand?> WorkAsync() => Content.AnswerAsync(request, token);
        return Script is { } script ? await script(connection, request, WorkAsync) : await WorkAsync();
    }
}
