using System.Net;
using Microsoft.Extensions.Logging;
using RocketAspire.NameServer.Controllers;
using RocketAspire.NameServer.Processors;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Remoting.Tls;

namespace RocketAspire.NameServer;

internal sealed class EmbeddedNameServer : IAsyncDisposable
{
    private readonly RemotingServer _server;
    private readonly RouteTable _routes;
    private readonly ITimer _scan;
    private readonly MinBrokerIdNotifier _notifier;
    private readonly TlsServer? _tls;
    private EmbeddedController? _controller;

    private EmbeddedNameServer(RemotingServer server, RouteTable routes, ITimer scan, MinBrokerIdNotifier notifier, TlsServer? tls)
    {
        _server = server;
        _routes = routes;
        _scan = scan;
        _notifier = notifier;
        _tls = tls;
    }

    public IPEndPoint Endpoint => _server.BoundEndpoints[0];

    /// <exception cref="RemotingBindException">An endpoint can't be had.</exception>
    /// <exception cref="InvalidDataException">The KV configuration can't be read.</exception>
    public static async Task<EmbeddedNameServer> StartAsync(
        NameServerOptions options,
        ILoggerFactory loggerFactory,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var logger = loggerFactory.CreateLogger<EmbeddedNameServer>();
        var kv = await KvConfigTable.LoadAsync(options.KvConfigPath, logger, cancellationToken).ConfigureAwait(false);
        var settings = new SettingsTable(options);
        var routes = new RouteTable(time, options.HeartbeatTimeout, settings, logger);
        var towardsBrokers = options.Tls is { } asClient ? TlsClient.Create(asClient) : null;
        var notifier = new MinBrokerIdNotifier(loggerFactory, time, towardsBrokers);
        routes.MinBrokerIdChanged += notifier.Notify;

        var dispatcher = new RequestDispatcher(
            Table(routes, kv, settings, logger).Where(processor => IsInRelease(options.BehaveLike, processor.Code)), logger);
        var tls = options.Tls is { } settingsOfTls ? TlsServer.Create(settingsOfTls, time, loggerFactory) : null;
        var remoting = options.Remoting with { Time = time, Tls = tls, Sender = options.BehaveLike?.Sender ?? options.Remoting.Sender };
        var server = await RemotingServer
            .StartAsync(options.Listen, dispatcher, remoting, loggerFactory, cancellationToken)
            .ConfigureAwait(false);
        server.Closed += routes.ConnectionEnded;
        var scan = time.CreateTimer(
            static state => ((RouteTable)state!).RemoveExpired(),
            routes,
            options.ScanInterval,
            options.ScanInterval
        );
        Log.Ready(logger, string.Join(", ", server.BoundEndpoints));
        var node = new EmbeddedNameServer(server, routes, scan, notifier, tls);
        if (options.Controller is not { } controller) return node;
        try
        {
            var address = options.Listen[0].Address;
            node._controller = await EmbeddedController
                .StartAsync(controller, address, remoting, towardsBrokers, routes, loggerFactory, cancellationToken)
                .ConfigureAwait(false);
            return node;
        }
        catch
        {
            await node.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        // Connections close because this name server stops, so the brokers aren't reported as gone.
        _server.Closed -= _routes.ConnectionEnded;
        if (_controller is not null) await _controller.DisposeAsync().ConfigureAwait(false);
        await _scan.DisposeAsync().ConfigureAwait(false);
        await _server.DisposeAsync().ConfigureAwait(false);
        await _notifier.DisposeAsync().ConfigureAwait(false);
        if (_tls is not null) await _tls.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>These three requests came with 5.0.</summary>
    private static bool IsInRelease(ImitatedRelease? release, int code) =>
        release != ImitatedRelease.V4_9
        || code is not (RequestCode.BrokerHeartbeat or RequestCode.GetBrokerMemberGroup or RequestCode.RegisterTopicInNamesrv);

    private static IRequestProcessor[] Table(RouteTable routes, KvConfigTable kv, SettingsTable settings, ILogger logger) =>
        [
            new PutKvConfigProcessor(kv),
            new GetKvConfigProcessor(kv),
            new DeleteKvConfigProcessor(kv),
            new GetKvListProcessor(kv),
            new RegisterBrokerProcessor(routes, kv, settings, logger),
            new UnregisterBrokerProcessor(routes),
            new QueryDataVersionProcessor(routes),
            new BrokerHeartbeatProcessor(routes),
            new GetBrokerMemberGroupProcessor(routes),
            new GetRouteInfoProcessor(routes, kv, settings),
            new GetClusterInfoProcessor(routes),
            new ChangeWritePermProcessor(routes, RequestCode.WipeWritePermOfBroker),
            new ChangeWritePermProcessor(routes, RequestCode.AddWritePermOfBroker),
            new GetAllTopicListProcessor(routes, settings),
            new GetSystemTopicListProcessor(routes),
            new GetTopicsByClusterProcessor(routes, settings),
            new DeleteTopicProcessor(routes),
            new RegisterTopicProcessor(routes),
            new GetUnitTopicListProcessor(RequestCode.GetUnitTopicList, routes, settings, static flag => (flag & TopicSysFlag.Unit) != 0),
            new GetUnitTopicListProcessor(RequestCode.GetHasUnitSubTopicList, routes, settings, static flag =>
                (flag & TopicSysFlag.UnitSub) != 0
            ),
            new GetUnitTopicListProcessor(RequestCode.GetHasUnitSubUnunitTopicList, routes, settings, static flag =>
                (flag & (TopicSysFlag.Unit | TopicSysFlag.UnitSub)) == TopicSysFlag.UnitSub
            ),
            new UpdateConfigProcessor(settings, logger),
            new GetConfigProcessor(settings),
        ];
}
