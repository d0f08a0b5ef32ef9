using System.Net;
using System.Net.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Platform;
using RocketAspire.Proxy.Access;
using RocketAspire.Proxy.Callbacks;
using RocketAspire.Proxy.Calls;
using RocketAspire.Proxy.Clients;
using RocketAspire.Proxy.Cluster;
using RocketAspire.Proxy.Listening;
using RocketAspire.Proxy.Remoting;
using RocketAspire.Proxy.Transactions;
using RocketAspire.Remoting;
using RocketAspire.Remoting.Tls;

namespace RocketAspire.Proxy;

/// <summary>A running proxy: gRPC and optionally remoting towards clients, remoting towards the brokers of any RocketMQ cluster.</summary>
internal sealed class EmbeddedProxy(
    WebApplication host, RocketMQConnection connection, TlsServer? tls, CancellationTokenSource stopping, Task background,
    ProxyMetrics metrics, IPEndPoint endpoint) : IAsyncDisposable
{
    private static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(3);

    private RemotingListener? _remoting;
    private bool _isDisposed;

    /// <summary>Where it listens; port 0 has become a real one.</summary>
    public IPEndPoint Endpoint { get; } = endpoint;

    /// <summary>The address of the remoting port; null when the options ask for none, or when the port is in use.</summary>
    public IPEndPoint? RemotingEndpoint => _remoting?.Endpoint;

    /// <exception cref="IOException">The gRPC port can't be had.</exception>
    /// <exception cref="InvalidDataException">A certificate can't be used; one line that names the file.</exception>
    /// <exception cref="ArgumentException">No name server is named.</exception>
    public static async Task<EmbeddedProxy> StartAsync(
        ProxyOptions options, ILoggerFactory loggerFactory, CancellationToken cancellationToken)
    {
        var logger = loggerFactory.CreateLogger<EmbeddedProxy>();
        var stopping = new CancellationTokenSource();
        var clients = new ClientTable(options);
        var names = new BrokerNames();
        var questions = new ClientQuestions(options.Time);
        var transactions = new TransactionIds(options);
        var checks = new CheckTransactionStateProcessor(clients, names, transactions, options, logger);
        var connection = Connect(options, loggerFactory, [checks, .. new ConsumerCallbacks(clients, questions, options).Processors]);
        var tls = TlsServer.Create(options.Tls, options.Time, loggerFactory, protocol: SslApplicationProtocol.Http2);
        var cluster = new ClusterKnowledge(connection, options, names);
        var heartbeats = new ProducerHeartbeats(cluster, clients, logger);
        var popped = new PoppedMessages(cluster, options);
        var renewal = new ReceiptRenewal(cluster, clients, popped, options, logger);
        var metrics = new ProxyMetrics(options, clients);
        var lite = new SyncLiteSubscriptionCall(cluster, clients);
        var rules = options.Access ?? options.AccessOfCluster?.Invoke(new RocketMQAdmin(connection, AdminScope.OfService));
        var gate = new AccessGate(rules, logger);
        var calls = new GrpcCalls(
            new RouteCalls(cluster, options, logger),
            new SendMessageCall(cluster, clients, heartbeats, transactions, options, logger),
            new ReceiveMessageCall(cluster, clients, popped, renewal, new Arrivals(cluster, options), options, logger),
            new ReceiptCalls(popped, renewal, options),
            new EndTransactionCall(cluster, transactions, options, logger),
            new RecallMessageCall(cluster),
            new PresenceCalls(clients, lite),
            new TelemetryCall(cluster, clients, heartbeats, new NewGroups(cluster), gate, questions, options),
            lite
        );
        var host = CreateHost(options, loggerFactory, tls, new(calls, gate, metrics, new CallTraces(options), logger, stopping.Token));
        RemotingListener? remoting;
        try
        {
            await host.StartAsync(cancellationToken).ConfigureAwait(false);
            remoting = await RemotingListener.StartAsync(options, cluster, names, rules, loggerFactory).ConfigureAwait(false);
        }
        catch
        {
            await host.DisposeAsync().ConfigureAwait(false);
            await connection.DisposeAsync().ConfigureAwait(false);
            if (tls is not null) await tls.DisposeAsync().ConfigureAwait(false);
            metrics.Dispose();
            stopping.Dispose();
            throw;
        }

        var address = new Uri(host.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses.First());
        var endpoint = new IPEndPoint(options.Listen.Address, address.Port);
        Log.Listening(logger, endpoint.ToString());
        Task Every(TimeSpan interval, Func<CancellationToken, Task> work) =>
            Periodic.RunAsync(options, interval, work, logger, stopping.Token);
        var background = Task.WhenAll(
            FirstCalls.MakeAsync(endpoint, tls is not null, stopping.Token),
            TellIfAloneAsync(cluster, options, logger, stopping.Token),
            Every(options.ProducerHeartbeatInterval, heartbeats.TellAsync),
            Every(options.RenewInterval, renewal.RunAsync),
            Every(SyncLiteSubscriptionCall.Interval, lite.RepeatAsync),
            Every(ConsumerHeartbeats.Step, new ConsumerHeartbeats(cluster, clients, options, logger).RunAsync),
            Every(options.ClientTimeout / 10, _ => Sweep(clients, transactions))
        );
        return new EmbeddedProxy(host, connection, tls, stopping, background, metrics, endpoint) { _remoting = remoting };
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, true)) return;
        await stopping.CancelAsync().ConfigureAwait(false);
        if (_remoting is not null) await _remoting.DisposeAsync().ConfigureAwait(false);
        await host.StopAsync().ConfigureAwait(false);
        await host.DisposeAsync().ConfigureAwait(false);
        await background.ConfigureAwait(false);
        await connection.DisposeAsync().ConfigureAwait(false);
        if (tls is not null) await tls.DisposeAsync().ConfigureAwait(false);
        metrics.Dispose();
        stopping.Dispose();
    }

    private static RocketMQConnection Connect(ProxyOptions options, ILoggerFactory loggerFactory, IRequestProcessor[] callbacks) => new(
        new RocketMQClientOptions
        {
            NameServers = options.NameServers,
            RequestTimeout = options.SendTimeout,
            RouteMaxAge = options.MetadataMaxAge,
            Credentials = options.Credentials,
            // Every broker reads both header formats, and the binary one is cheaper for both sides.
            SerializeType = SerializeType.RocketMQ,
            Tls = TlsClient.Create(options.Tls),
            Time = options.Time,
        },
        loggerFactory,
        callbacks);

    private static WebApplication CreateHost(ProxyOptions options, ILoggerFactory loggerFactory, TlsServer? tls, MessagingCalls calls)
    {
        // The empty builder, because the others watch the working folder for changed settings, and brokers keep their stores there.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ApplicationName = "RocketAspire.Proxy" });
        builder.WebHost.UseKestrelCore();
        builder.Services.AddRoutingCore();
        builder.Services.Configure<HostOptions>(static host => host.ShutdownTimeout = StopGrace);
        builder.Services.AddSingleton(calls);
        builder.Services.AddGrpc(grpc =>
        {
            grpc.MaxReceiveMessageSize = options.MaxRequestBytes;
            grpc.MaxSendMessageSize = null;
        });
        builder.Services.Configure<SocketTransportOptions>(static sockets => sockets.CreateBoundListenSocket =
            static endpoint => SocketTransportOptions.CreateDefaultBoundListenSocket(SystemPorts.Current.CheckBind(endpoint)));
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            // With TLS below, the client says https where HTTP/2 sees a plain connection.
            kestrel.AllowAlternateSchemes = true;
            kestrel.Limits.MaxRequestBodySize = null;
            kestrel.Limits.Http2.MaxStreamsPerConnection = 4096;
            // A client whose machine is gone says nothing: its streams end when a ping isn't answered.
            kestrel.Limits.Http2.KeepAlivePingDelay = options.PingInterval;
            kestrel.Limits.Http2.KeepAlivePingTimeout = options.PingInterval;
            kestrel.Listen(options.Listen, listen =>
                Configure(listen, tls is null ? null : new FirstByteTls(tls, loggerFactory.CreateLogger<FirstByteTls>()))
            );
        });
        var app = builder.Build();
        // No service is scoped to a call, so no scope is created.
        app.Use(next => context =>
        {
            context.RequestServices = app.Services;
            return next(context);
        });
        app.UseRouting();
        app.MapGrpcService<MessagingCalls>();
        return app;
    }

    private static void Configure(ListenOptions listen, FirstByteTls? firstByte)
    {
        listen.Protocols = HttpProtocols.Http2;
        if (firstByte is not null) listen.Use(next => connection => firstByte.RunAsync(connection, next));
        listen.Use(static next => connection => AuthorityReader.RunAsync(connection, next));
    }

    /// <summary>Logs an unreachable cluster at the start, so that a wrong address shows before the first client comes.</summary>
    private static async Task TellIfAloneAsync(ClusterKnowledge cluster, ProxyOptions options, ILogger logger, CancellationToken stopping)
    {
        try
        {
            if ((await cluster.MastersAsync(stopping).ConfigureAwait(false)).Count == 0)
                Log.NoMaster(logger, string.Join(';', options.NameServers));
        }
        catch (Exception e) when (ClusterFailure.Matches(e) || e is OperationCanceledException)
        {
            if (!stopping.IsCancellationRequested)
                Log.NoNameServer(logger, string.Join(';', options.NameServers), e.Message.ReplaceLineEndings(" "));
        }
    }

    private static Task Sweep(ClientTable clients, TransactionIds transactions)
    {
        transactions.RemoveExpired();
        clients.Sweep();
        return Task.CompletedTask;
    }
}
