using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Client.Common;
using RocketAspire.Client.Liveness;
using RocketAspire.Client.Routing;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Client;

/// <summary>Connects to the brokers and name servers of a cluster. Producers, consumers and admin clients can share it.</summary>
public sealed class RocketMQConnection : IAsyncDisposable
{
    internal const string NoNameServer = "this node is not a name server, but perhaps a broker";

    private readonly RemotingClient _remoting;
    private readonly RotatingCredentials? _credentials;
    private readonly GrpcPortDetector _grpcPorts = new();
    private readonly ConcurrentDictionary<string, int> _closings = new(StringComparer.Ordinal);

    // The index of the name server to query first; advances when that server fails.
    private int _current;

    /// <summary>Creates a connection to a cluster. Sockets are opened when the first request needs them.</summary>
    /// <param name="options">The name server addresses, timeouts and credentials.</param>
    /// <param name="loggerFactory">Creates the loggers. By default, nothing is logged.</param>
    /// <exception cref="ArgumentException">The options contain no name server.</exception>
    public RocketMQConnection(RocketMQClientOptions options, ILoggerFactory? loggerFactory = null)
        : this(options, loggerFactory, callbacks: null)
    {
    }

    internal RocketMQConnection(RocketMQClientOptions options, ILoggerFactory? loggerFactory, IEnumerable<IRequestProcessor>? callbacks)
    {
        if (options.NameServers.Count == 0) throw new ArgumentException("at least one name server is needed", nameof(options));
        Options = options;
        loggerFactory ??= NullLoggerFactory.Instance;
        var logger = SafeLoggerFactory.Of(loggerFactory).CreateLogger<RocketMQConnection>();
        FailureLog = new FailureLog(options.Time, logger);
        AdminWarnings = new AdminWarnings(options.Time, logger);
        NameServerPoll = new NameServerPoll(this);
        if (options.CredentialsProvider is { } provider) _credentials = new RotatingCredentials(provider, options.Time, FailureLog);
        _remoting = new RemotingClient(
            new RemotingClientOptions
            {
                ConnectTimeout = options.ConnectTimeout,
                Time = options.Time,
                Credentials = options.Credentials,
                CurrentCredentials = _credentials is null ? null : () => _credentials.Current,
                Tls = options.Tls,
                Network = options.Network ?? BuildStep.NetworkFor(options.NameServers)
                    ?? ClientScope.Current?.Network ?? PeerNetwork.Direct,
            },
            loggerFactory,
            callbacks);
        Releases = new SilentReleases(
            NameServers, (address, request, token) => AskExactlyAsync(address, request, Options.RequestTimeout, token));
        Proxies = new ProxyDetector(
            NameServers,
            () => NameServers[Volatile.Read(ref _current)],
            Releases,
            (address, request, token) => AskExactlyAsync(address, request, Options.RequestTimeout, token));
        Features = new BrokerFeatures(Proxies, AskExactlyAsync);
        Watch = new ConnectionWatch(_remoting, options, InNamespace, logger);
        Watch.Start();
        _remoting.ConnectionClosed += (address, _) =>
        {
            _closings.AddOrUpdate(address, 1, static (_, count) => count + 1);
            Features.Forget(address);
            Releases.Forget(address);
            ConnectionClosed?.Invoke(address);
        };
    }

    /// <summary>Raised once per closed connection with the address that it was opened for.</summary>
    internal event Action<string>? ConnectionClosed;

    internal ConnectionWatch Watch { get; }

    internal ProxyDetector Proxies { get; }

    internal SilentReleases Releases { get; }

    /// <summary>The failures of the work that producers and consumers repeat in the background.</summary>
    internal FailureLog FailureLog { get; }

    internal BrokerFeatures Features { get; }

    internal NameServerPoll NameServerPoll { get; }

    internal AdminWarnings AdminWarnings { get; }

    /// <summary>The options with which this connection was created.</summary>
    public RocketMQClientOptions Options { get; }

    /// <summary>The name server addresses, each as <c>ip:port</c>.</summary>
    public IReadOnlyList<string> NameServers => Options.NameServers;

    internal int ClosingsOf(string address) => _closings.TryGetValue(address, out var count) ? count : 0;

    /// <summary>
    /// Creates a connection from a connection string such as <c>127.0.0.1:9876;127.0.0.1:9877</c>. If the string has keys for credentials
    /// or TLS, the connection uses them.
    /// </summary>
    /// <exception cref="FormatException">The string is invalid; the one-line message describes the problem.</exception>
    /// <exception cref="InvalidDataException">The string names a file of trusted root certificates that can't be used.</exception>
    public static RocketMQConnection Create(string connectionString, ILoggerFactory? loggerFactory = null)
    {
        var (nameServers, account, tls) = NameServerList.Split(connectionString);
        var options = new RocketMQClientOptions { NameServers = NameServerList.Parse(nameServers), Credentials = account, Tls = tls };
        return new(options, loggerFactory);
    }

    /// <summary>Sends a raw protocol request to one node and returns its response, even if that has an error code.</summary>
    /// <param name="timeout">How long to wait for the response. The default is <see cref="RocketMQClientOptions.RequestTimeout"/>.</param>
    /// <exception cref="RemotingConnectException">The connection failed, and nothing was sent.</exception>
    /// <exception cref="RemotingTimeoutException">No response arrived in time.</exception>
    /// <exception cref="RemotingSendException">The connection closed before the response.</exception>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    internal async ValueTask<RemotingCommand> AskAsync(
        string address,
        RemotingCommand request,
        CancellationToken cancellationToken,
        TimeSpan? timeout = null
    )
    {
        var port = Port(address, request.Code);
        if (await Releases.RefusalAsync(port, request, cancellationToken).ConfigureAwait(false) is { } refusal) return refusal;
        var answer = await AskAsync(address, request, timeout ?? Options.RequestTimeout, default, cancellationToken).ConfigureAwait(false);
        Releases.Note(port, answer);
        if (answer.Code is ResponseCode.RequestCodeNotSupported or ResponseCode.VersionNotSupported)
            await Proxies.ExplainAsync(address, request, answer, cancellationToken).ConfigureAwait(false);
        return answer;
    }

    /// <summary>Sends a request that <see cref="SilentBrokerWatch"/> may cancel early when its server stays silent.</summary>
    internal ValueTask<RemotingCommand> AskAsync(
        string address,
        RemotingCommand request,
        TimeSpan timeout,
        CallPatience silenceLimit,
        CancellationToken cancellationToken
    ) =>
        _credentials is null
            ? _remoting.InvokeAsync(Port(address, request.Code), InNamespace(request), timeout, cancellationToken, silenceLimit)
            : AskSignedAsync(Port(address, request.Code), request, timeout, silenceLimit, cancellationToken);

    /// <summary>Sends a request to exactly this address, regardless of <see cref="RocketMQClientOptions.VipChannel"/>.</summary>
    internal ValueTask<RemotingCommand> AskExactlyAsync(
        string address,
        RemotingCommand request,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) =>
        _credentials is null
            ? _remoting.InvokeAsync(address, InNamespace(request), timeout, cancellationToken)
            : AskSignedAsync(address, request, timeout, default, cancellationToken);

    private async ValueTask<RemotingCommand> AskSignedAsync(
        string address, RemotingCommand request, TimeSpan timeout, CallPatience silenceLimit, CancellationToken cancellationToken)
    {
        await _credentials!.PrepareAsync(address, Options.RequestTimeout, cancellationToken).ConfigureAwait(false);
        var answer = await _remoting.InvokeAsync(address, InNamespace(request), timeout, cancellationToken, silenceLimit)
            .ConfigureAwait(false);
        if (RefusedCodes.AreAboutAccount(answer.Code, answer.Remark)) _credentials.RenewSoon(answer.Remark);
        return answer;
    }

    /// <remarks>
    /// <para>Adds the header fields <c>ns</c> and <c>nsd</c>, which Apache's own nodes ignore.</para>
    /// <para>
    /// Source:
    /// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/client/src/main/java/org/apache/rocketmq/client/rpchook/NamespaceRpcHook.java
    /// </para>
    /// </remarks>
    private RemotingCommand InNamespace(RemotingCommand request)
    {
        if (Options.NamespaceV2 is not { Length: > 0 } ns) return request;
        request.ExtFields.Add("nsd", true);
        request.ExtFields.Add("ns", ns);
        return request;
    }

    internal string SendAddress(string broker) => Port(broker, RequestCode.SendMessageV2);

    /// <summary>A request in the serialization that the options select.</summary>
    internal RemotingCommand Request(int code, ExtFields fields, ReadOnlyMemory<byte> body = default) =>
        new() { Code = code, ExtFields = fields, Body = body, SerializeType = Options.SerializeType };

    /// <inheritdoc cref="RemotingClient.FindSilent"/>
    internal (IReadOnlyList<string> Addresses, TimeSpan LookAgain) FindSilent() => _remoting.FindSilent();

    /// <inheritdoc cref="RemotingClient.GiveUp"/>
    internal int GiveUp(string address, bool replaced) => _remoting.GiveUp(address, replaced);

    /// <summary>Sends a request without waiting for a response. Waits only for the connection, or while the node doesn't read.</summary>
    /// <exception cref="RemotingConnectException">The connection failed, and nothing was sent.</exception>
    /// <exception cref="RemotingTimeoutException">The node didn't read the request in time.</exception>
    internal ValueTask TellAsync(string address, RemotingCommand request, CancellationToken cancellationToken) =>
        TellExactlyAsync(Port(address, request.Code), request, cancellationToken);

    /// <summary>Like <see cref="TellAsync"/>, regardless of <see cref="RocketMQClientOptions.VipChannel"/>.</summary>
    internal async ValueTask TellExactlyAsync(string address, RemotingCommand request, CancellationToken cancellationToken)
    {
        if (_credentials is not null)
            await _credentials.PrepareAsync(address, Options.RequestTimeout, cancellationToken).ConfigureAwait(false);
        try
        {
            await _remoting.SendOnewayAsync(address, InNamespace(request), Options.RequestTimeout, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            throw new RemotingTimeoutException(address, request.Code, Options.RequestTimeout);
        }
    }

    internal async ValueTask<RemotingCommand> DemandAsync(string address, RemotingCommand request, CancellationToken cancellationToken)
    {
        var answer = await AskAsync(address, request, cancellationToken).ConfigureAwait(false);
        return answer.Demand(address, request.Code);
    }

    /// <summary>Queries the name servers one after the other until one answers, starting with the last one that answered.</summary>
    internal async ValueTask<(string Address, RemotingCommand Answer)> AskAnyNameServerAsync(
        Func<RemotingCommand> createRequest, CancellationToken cancellationToken)
    {
        var attempts = new List<(string Address, Exception Reason)>();
        var first = Volatile.Read(ref _current);
        for (var i = 0; i < NameServers.Count; i++)
        {
            var index = (first + i) % NameServers.Count;
            var address = NameServers[index];
            try
            {
                return (address, await AskNameServerAsync(address, createRequest(), cancellationToken).ConfigureAwait(false));
            }
            catch (Exception e) when (Failures.IsTransport(e) || e is RocketMQResponseException)
            {
                attempts.Add((address, e));
                PassOver(address);
            }
        }

        throw await ExplainAsync(attempts, cancellationToken).ConfigureAwait(false);
    }

    /// <exception cref="RocketMQResponseException">The node is no name server.</exception>
    internal async ValueTask<RemotingCommand> AskNameServerAsync(
        string address, RemotingCommand request, CancellationToken cancellationToken)
    {
        var answer = await AskAsync(address, request, cancellationToken).ConfigureAwait(false);
        _grpcPorts.Answered(address);
        // Every name server supports route queries, so the address belongs to another node, usually a broker.
        return request.Code == RequestCode.GetRouteinfoByTopic && answer.Code == ResponseCode.RequestCodeNotSupported
            ? throw new RocketMQResponseException(address, request.Code, answer.Code, NoNameServer)
            : answer;
    }

    /// <summary>Returns the failure of a request that no name server has answered.</summary>
    internal async Task<RocketMQNameServersUnavailableException> ExplainAsync(
        IEnumerable<(string Address, Exception Reason)> attempts, CancellationToken cancellationToken)
    {
        var explained = attempts.Select(async attempt =>
            (attempt.Address, await _grpcPorts.ExplainAsync(attempt.Address, attempt.Reason, cancellationToken).ConfigureAwait(false)));
        return new(await Task.WhenAll(explained).ConfigureAwait(false));
    }

    /// <summary>Makes the next name server the first to query, unless a concurrent caller has already skipped this one.</summary>
    internal void PassOver(string nameServer)
    {
        var index = Volatile.Read(ref _current);
        if (NameServers[index] == nameServer) Interlocked.CompareExchange(ref _current, (index + 1) % NameServers.Count, index);
    }

    /// <summary>Returns the broker's VIP port if it is enabled and supports the request, otherwise the original address.</summary>
    private string Port(string address, int code)
    {
        if (
            !Options.VipChannel
            || NameServers.Contains(address)
            || code
                is RequestCode.PullMessage
                    or RequestCode.LitePullMessage
                    or RequestCode.PopMessage
                    or RequestCode.PeekMessage
                    or RequestCode.Notification
                    or RequestCode.PollingInfo
        )
        {
            return address;
        }
        var colon = address.LastIndexOf(':');
        return int.TryParse(address.AsSpan(colon + 1), CultureInfo.InvariantCulture, out var port) && port > 2
            ? string.Create(CultureInfo.InvariantCulture, $"{address.AsSpan(0, colon)}:{port - 2}")
            : address;
    }

    /// <summary>Closes all connections to name servers and brokers.</summary>
    public async ValueTask DisposeAsync()
    {
        await Watch.DisposeAsync().ConfigureAwait(false);
        await _remoting.DisposeAsync().ConfigureAwait(false);
    }
}
