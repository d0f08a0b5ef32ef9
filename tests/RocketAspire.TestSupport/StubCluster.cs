using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.TestSupport;

/// <summary>Servers that answer what a test tells them to, on free ports of 127.0.0.1.</summary>
public sealed class StubCluster : IAsyncDisposable
{
    private readonly List<IAsyncDisposable> _parts = [];

    internal Task<string> ServeAsync(params IEnumerable<(int Code, Func<RemotingCommand, RemotingCommand?> Answer)> table) =>
        StartAsync(table.Select(static entry => new Stub(entry.Code, (request, _) => new(entry.Answer(request)))));

    internal Task<string> ServeAllAsync(Func<RemotingCommand, CancellationToken, ValueTask<RemotingCommand?>> answer)
    {
        var codes = typeof(RequestCode).GetFields().Select(static field => field.GetValue(null)).OfType<int>().Distinct();
        return StartAsync(codes.Select(code => new Stub(code, answer)));
    }

    private async Task<string> StartAsync(IEnumerable<Stub> stubs)
    {
        var dispatcher = new RequestDispatcher(stubs, NullLogger.Instance);
        var server = await RemotingServer.StartAsync(
            [new IPEndPoint(IPAddress.Loopback, 0)],
            dispatcher,
            new(),
            NullLoggerFactory.Instance,
            CancellationToken.None
        );
        _parts.Add(server);
        return server.BoundEndpoints[0].ToString();
    }

    public RocketMQConnection Connect(params IReadOnlyList<string> nameServers) =>
        Connect(new RocketMQClientOptions { NameServers = nameServers, RequestTimeout = TimeSpan.FromSeconds(20) });

    public RocketMQConnection Connect(RocketMQClientOptions options)
    {
        var connection = new RocketMQConnection(options);
        _parts.Add(connection);
        return connection;
    }

    /// <summary>A name server that knows one topic on one broker.</summary>
    public Task<string> ServeRouteAsync(string topic, Action? asked = null) => ServeAsync((RequestCode.GetRouteinfoByTopic, request =>
    {
        // Clients probe a quiet connection with the template topic.
        if (request.ExtFields["topic"] != TopicNames.SystemDefault) asked?.Invoke();
        if (request.ExtFields["topic"] != topic) return request.CreateResponse(ResponseCode.TopicNotExist, "No topic route info");
        var route = StubAnswers.Route(queues: 4, ("broker-a", new() { [0] = "127.0.0.1:10911" }));
        return request.CreateResponse(0, body: route.Encode(quoteKeys: false));
    }
    ));

    public async Task StopAsync(string address) =>
        await _parts.OfType<RemotingServer>().Single(server => server.BoundEndpoints[0].ToString() == address).DisposeAsync();

    /// <summary>An address without a listener. The system gives its port to no server that asks for any free port.</summary>
    public static string UnusedAddress() => $"127.0.0.1:{FreePorts.Next()}";

    public async ValueTask DisposeAsync()
    {
        for (var i = _parts.Count - 1; i >= 0; i--) await _parts[i].DisposeAsync();
    }

    private sealed class Stub(int code, Func<RemotingCommand, CancellationToken, ValueTask<RemotingCommand?>> answer) : IRequestProcessor
    {
        public int Code => code;

        public ValueTask<RemotingCommand?> ProcessAsync(
            RemotingConnection connection,
            RemotingCommand request,
            CancellationToken cancellationToken
        ) => answer(request, cancellationToken);
    }
}
