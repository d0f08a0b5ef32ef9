using System.Net;
using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Proxy.Access;
using RocketAspire.Proxy.Cluster;
using RocketAspire.Proxy.Remoting.Processors;
using RocketAspire.Remoting;
using RocketAspire.Remoting.Tls;

namespace RocketAspire.Proxy.Remoting;

/// <summary>The proxy's port for remoting clients, with the rules of Apache's proxy 5.3.3 in cluster mode.</summary>
/// <remarks>
/// <para>
/// It has Apache's defects too, because it exists to show what fails behind that proxy. It shares no cache with the gRPC port, which
/// reloads quickly and creates topics. It has its own connections to the brokers, so that held pulls and their large responses don't delay
/// gRPC calls.
/// </para>
/// <para>
/// No request waits for another one. At 50,000 requests or 64 MiB of bodies in flight, the port stops reading from that connection.
/// </para>
/// <para>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/remoting/RemotingProtocolServer.java
/// </para>
/// </remarks>
internal sealed class RemotingListener : IAsyncDisposable
{
    /// <summary>Held pulls count as requests in work, and they must not pause the other requests of their connection.</summary>
    private const int MaxRequestsPerConnection = 50_000;

    private readonly CancellationTokenSource _stopping = new();
    private readonly ProxyOptions _options;
    private readonly ILogger _logger;
    private readonly Members _members;
    private readonly CheckedTransactions _checked;
    private readonly TransactionGroups _groups;
    private readonly RemotingClient _requests;

    // Checks have their own connections, because a broker closes the connection of a producer group whose heartbeats have stopped.
    private readonly RemotingClient _checks;
    private TlsServer? _tls;
    private RemotingServer? _server;
    private Task _background = Task.CompletedTask;

    private RemotingListener(ProxyOptions options, ClusterKnowledge cluster, BrokerNames names, ILoggerFactory loggerFactory)
    {
        _options = options;
        _logger = loggerFactory.CreateLogger<RemotingListener>();
        _members = new(options);
        _checked = new(options.Time);
        var client = new RemotingClientOptions
        {
            Time = options.Time,
            Credentials = options.Credentials,
            Tls = TlsClient.Create(options.Tls),
        };
        _requests = new(client, loggerFactory);
        _checks = new(client, loggerFactory, [new TransactionCheckProcessor(_members, _checked, names, _logger)]);
        _groups = new(_checks, cluster, _members, _logger, _stopping.Token);
    }

    public IPEndPoint Endpoint => _server!.BoundEndpoints[0];

    /// <summary>Returns null when the options ask for no remoting port, or when the port is in use.</summary>
    /// <remarks>
    /// It opens only on request: the AppHost starts its proxy by default, and before an application that listens on 8080.
    /// </remarks>
    public static async Task<RemotingListener?> StartAsync(
        ProxyOptions options,
        ClusterKnowledge cluster,
        BrokerNames names,
        IAccessRules? rules,
        ILoggerFactory loggerFactory
    )
    {
        if (options.RemotingPort is not { } port) return null;
        var listener = new RemotingListener(options, cluster, names, loggerFactory);
        try
        {
            await listener.ListenAsync(port, new CachedCluster(cluster, options), rules, loggerFactory).ConfigureAwait(false);
            return listener;
        }
        catch (Exception e)
        {
            await listener.DisposeAsync().ConfigureAwait(false);
            if (e is not RemotingBindException) throw;
            Log.NoRemotingPort(listener._logger, e.Message);
            return null;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        if (_server is not null) await _server.DisposeAsync().ConfigureAwait(false);
        await _background.ConfigureAwait(false);
        await _requests.DisposeAsync().ConfigureAwait(false);
        await _checks.DisposeAsync().ConfigureAwait(false);
        if (_tls is not null) await _tls.DisposeAsync().ConfigureAwait(false);
        _stopping.Dispose();
    }

    private async Task ListenAsync(int port, CachedCluster cluster, IAccessRules? rules, ILoggerFactory loggerFactory)
    {
        var processors = Table(cluster).Select(processor => new GuardedProcessor(processor, rules));
        var dispatcher = new RequestDispatcher(processors, _logger) { Unsupported = ProxyAnswers.Unsupported };
        _tls = TlsServer.Create(_options.Tls, _options.Time, loggerFactory);
        var limits = new RemotingServerOptions { Time = _options.Time, Tls = _tls, MaxInFlightRequests = MaxRequestsPerConnection };
        _server = await RemotingServer
            .StartAsync([new(_options.Listen.Address, port)], dispatcher, limits, loggerFactory, _stopping.Token)
            .ConfigureAwait(false);
        _server.Closed += connection =>
        {
            _members.Remove(connection);
            _groups.RemoveAbsent();
        };
        _background = Task.WhenAll(
            Periodic.RunAsync(_options, _options.ProducerHeartbeatInterval, _ => _groups.RepeatAsync(), _logger, _stopping.Token),
            Periodic.RunAsync(_options, _options.ClientTimeout / 12, _ => SweepAsync(), _logger, _stopping.Token)
        );
    }

    private IRequestProcessor[] Table(CachedCluster cluster)
    {
        var forwarder = new Forwarder(_requests, cluster, _logger);
        var forwarded = new ForwardedRequests(forwarder, cluster, _options);
        var members = new MemberRequests(_members, _groups);
        var producers = new ProducerRequests(forwarder, cluster, _groups, _checked, _options, _logger);
        var consumers = new ConsumerRequests(forwarder, _members, _logger, _stopping.Token);
        return
        [
            new GetRouteProcessor(cluster, _options),
            Processor.Of(RequestCode.SendMessage, producers.SendAsync),
            Processor.Of(RequestCode.SendMessageV2, producers.SendAsync),
            Processor.Of(RequestCode.SendBatchMessage, producers.SendAsync),
            Processor.Of(RequestCode.EndTransaction, producers.EndTransactionAsync),
            Processor.Of(RequestCode.RecallMessage, forwarded.RecallAsync),
            Processor.Of(RequestCode.HeartBeat, members.Heartbeat),
            Processor.Of(RequestCode.UnregisterClient, members.Unregister),
            Processor.Of(RequestCode.CheckClientConfig, MemberRequests.CheckConfig),
            Processor.Of(RequestCode.GetConsumerListByGroup, members.GetConsumers),
            Processor.Of(RequestCode.GetConsumerConnectionList, members.GetConsumers),
            Processor.Of(RequestCode.PullMessage, consumers.PullAsync),
            Processor.Of(RequestCode.LitePullMessage, consumers.PullAsync),
            Processor.Of(RequestCode.LockBatchMq, forwarded.LockAsync),
            Processor.Of(RequestCode.UnlockBatchMq, forwarded.LockAsync),
            Processor.Of(RequestCode.ConsumerSendMsgBack, forwarded.ForwardAsync),
            Processor.Of(RequestCode.QueryConsumerOffset, forwarded.ForwardAsync),
            Processor.Of(RequestCode.UpdateConsumerOffset, forwarded.ForwardAsync),
            Processor.Of(RequestCode.SearchOffsetByTimestamp, forwarded.ForwardAsync),
            Processor.Of(RequestCode.GetMaxOffset, forwarded.ForwardAsync),
            Processor.Of(RequestCode.GetMinOffset, forwarded.ForwardAsync),
            Processor.Of(RequestCode.PopMessage, consumers.RefusePopAsync),
            Processor.Of(RequestCode.AckMessage, consumers.RefusePopAsync),
            Processor.Of(RequestCode.ChangeMessageInvisibletime, consumers.RefusePopAsync),
        ];
    }

    private Task SweepAsync()
    {
        _members.CloseExpired();
        _checked.RemoveExpired();
        return Task.CompletedTask;
    }
}
