using System.Net;
using System.Text;
using Microsoft.Extensions.Logging;
using RocketAspire.NameServer.Controllers;
using RocketAspire.NameServer.Processors;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Remoting.Tls;

namespace RocketAspire.NameServer;

internal sealed class EmbeddedNameServer(
    RemotingServer server, RouteTable routes, ITimer scan, MinBrokerIdNotifier notifier, TlsServer? tls) : IAsyncDisposable
{
    private EmbeddedController? _controller;

    public IPEndPoint Endpoint => server.BoundEndpoints[0];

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
        server.Closed -= routes.ConnectionEnded;
        if (_controller is not null) await _controller.DisposeAsync().ConfigureAwait(false);
        await scan.DisposeAsync().ConfigureAwait(false);
        await server.DisposeAsync().ConfigureAwait(false);
        await notifier.DisposeAsync().ConfigureAwait(false);
        if (tls is not null) await tls.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>These three requests came with 5.0.</summary>
    private static bool IsInRelease(ImitatedRelease? release, int code) =>
        release != ImitatedRelease.V4_9
        || code is not (RequestCode.BrokerHeartbeat or RequestCode.GetBrokerMemberGroup or RequestCode.RegisterTopicInNamesrv);

    private static IRequestProcessor[] Table(RouteTable routes, KvConfigTable kv, SettingsTable settings, ILogger logger)
    {
        var values = new KvRequests(kv);
        var brokers = new BrokerRequests(routes);
        var topics = new RouteRequests(routes, kv, settings);
        Processor ByFlag(int code, Func<int, bool> condition) => Processor.Of(code, request => topics.ListByFlag(request, condition));
        return
        [
            Processor.Of(RequestCode.PutKvConfig, values.PutAsync),
            Processor.Of(RequestCode.GetKvConfig, values.Get),
            Processor.Of(RequestCode.DeleteKvConfig, values.DeleteAsync),
            Processor.Of(RequestCode.GetKvlistByNamespace, values.List),
            Processor.Of(RequestCode.RegisterBroker, new RegisterBrokerProcessor(routes, kv, settings, logger).Process),
            Processor.Of(RequestCode.UnregisterBroker, brokers.Unregister),
            Processor.Of(RequestCode.QueryDataVersion, brokers.QueryDataVersion),
            Processor.Of(RequestCode.BrokerHeartbeat, brokers.Heartbeat),
            Processor.Of(RequestCode.GetBrokerMemberGroup, brokers.GetMembers),
            Processor.Of(RequestCode.GetBrokerClusterInfo, brokers.GetClusters),
            Processor.Of(RequestCode.WipeWritePermOfBroker, brokers.ChangeWritePerm),
            Processor.Of(RequestCode.AddWritePermOfBroker, brokers.ChangeWritePerm),
            Processor.Of(RequestCode.GetRouteinfoByTopic, topics.GetRoute),
            Processor.Of(RequestCode.RegisterTopicInNamesrv, topics.Register),
            Processor.Of(RequestCode.DeleteTopicInNamesrv, topics.Delete),
            Processor.Of(RequestCode.GetAllTopicListFromNameserver, topics.ListAll),
            Processor.Of(RequestCode.GetSystemTopicListFromNs, topics.ListSystem),
            Processor.Of(RequestCode.GetTopicsByCluster, topics.ListOfCluster),
            ByFlag(RequestCode.GetUnitTopicList, static flag => (flag & TopicSysFlag.Unit) != 0),
            ByFlag(RequestCode.GetHasUnitSubTopicList, static flag => (flag & TopicSysFlag.UnitSub) != 0),
            ByFlag(RequestCode.GetHasUnitSubUnunitTopicList, static flag =>
                (flag & (TopicSysFlag.Unit | TopicSysFlag.UnitSub)) == TopicSysFlag.UnitSub),
            new UpdateConfigProcessor(settings, logger),
            Processor.OfBody(RequestCode.GetNamesrvConfig, () => Encoding.UTF8.GetBytes(settings.Describe())),
        ];
    }
}
