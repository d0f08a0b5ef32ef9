using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Telemetry;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting.Tls;

namespace RocketAspire.Client;

/// <summary>Settings that producers and consumers share.</summary>
public abstract record RocketMQEndpointOptions
{
    private readonly string? _namespaceOfAddress;
    private readonly AclCredentials? _accountOfAddress;
    private readonly TlsClient? _tlsOfAddress;

    /// <summary>
    /// The name servers as <c>127.0.0.1:9876;127.0.0.1:9877</c>, the remoting port of a proxy, or the address of a managed service; not
    /// needed with <see cref="Client"/>. The account of a connection string with keys becomes the default of <see cref="Credentials"/>.
    /// </summary>
    /// <exception cref="FormatException">The address list is invalid; the one-line message describes the problem.</exception>
    public string NameServers
    {
        get;
        init
        {
            (field, _accountOfAddress, _tlsOfAddress) = NameServerList.Split(value);
            _namespaceOfAddress = Namespaces.OfInstance(NameServerList.Parse(field)[0]);
        }
    } = "";

    /// <summary>
    /// A client to share; null: the producer or consumer creates its own. A shared client determines the connection settings (name servers,
    /// timeouts, TLS, account).
    /// </summary>
    public RocketMQClient? Client { get; init; }

    /// <summary>The group without its namespace.</summary>
    /// <exception cref="ArgumentException">The group's name is invalid.</exception>
    public required string Group
    {
        get;
        init => field = NameAdvice.WhyInvalidGroup(value) is { } reason ? throw new ArgumentException(reason, nameof(Group)) : value;
    }

    /// <summary>
    /// The prefix of topics and groups on the wire (<c>NAMESPACE%topic</c>). Null: the instance that the name server's host begins with
    /// (<c>MQ_INST_…</c>), otherwise none. Empty: none.
    /// </summary>
    public string? Namespace { get => field ?? (Client is { } shared ? shared.NamespaceOfAddress : _namespaceOfAddress); init; }

    /// <inheritdoc cref="RocketMQClientOptions.NamespaceV2"/>
    public string? NamespaceV2 { get; init; }

    /// <summary>
    /// The part of the client's id after the address; null: process and time. Each process needs its own name, also on different machines,
    /// because containers often have the same first address. Brokers treat two consumers with the same id as one member, so that both
    /// receive all of its messages.
    /// </summary>
    public string? InstanceName { get; init; }

    /// <summary>The timeout of one request. Apache: 3 s.</summary>
    public TimeSpan RequestTimeout { get; init => field = Positive(value); } = TimeSpan.FromSeconds(3);

    /// <summary>The timeout of one TCP connection attempt.</summary>
    public TimeSpan ConnectTimeout { get; init => field = Positive(value); } = TimeSpan.FromSeconds(3);

    /// <summary>The interval of route queries. Apache: 30 s.</summary>
    public TimeSpan RouteInterval { get; init => field = Positive(value); } = TimeSpan.FromSeconds(30);

    /// <summary>The interval of heartbeats to brokers. Apache: 30 s.</summary>
    public TimeSpan HeartbeatInterval { get; init => field = Positive(value); } = TimeSpan.FromSeconds(30);

    /// <summary>How long disposal waits for running work.</summary>
    public TimeSpan StopGrace { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The account that signs requests; null: requests are unsigned.</summary>
    public AclCredentials? Credentials { get => field ?? _accountOfAddress; init; }

    /// <inheritdoc cref="RocketMQClientOptions.CredentialsProvider"/>
    public Func<CancellationToken, ValueTask<AclCredentials>>? CredentialsProvider { get; init; }

    /// <summary>TLS settings; null: those of the connection string, or else unencrypted connections.</summary>
    public TlsClient? Tls { get => field ?? _tlsOfAddress; init; }

    /// <inheritdoc cref="RocketMQClientOptions.SerializeType"/>
    public SerializeType SerializeType { get; init; } = SerializeType.RocketMQ;

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Creates the logs; null: no logs.</summary>
    public ILoggerFactory? LoggerFactory { get; init; }

    /// <summary>Creates no spans, even when <see cref="ClientTelemetry.Name"/> has listeners.</summary>
    public bool DisableTracing { get; init; }

    /// <summary>Records no metrics, even when <see cref="ClientTelemetry.Name"/> has listeners.</summary>
    public bool DisableMetrics { get; init; }

    /// <summary>Records the history of each message in <see cref="TraceTopic"/>, which RocketMQ's dashboard and mqadmin read.</summary>
    public bool EnableMessageTrace { get; init; }

    /// <summary>
    /// The topic of message traces; null: the one of the <see cref="AccessChannel"/>. Apache: <c>customizedTraceTopic</c>.
    /// </summary>
    /// <exception cref="ArgumentException">The topic's name is invalid.</exception>
    public string? TraceTopic
    {
        get;
        init => field = value is not null && NameAdvice.WhyInvalidTopic(value) is { } reason
            ? throw new ArgumentException(reason, nameof(TraceTopic))
            : value;
    }

    /// <summary>Where message traces go, and in which form.</summary>
    public AccessChannel AccessChannel { get; init; }

    /// <summary>Observers of sends and deliveries.</summary>
    internal IReadOnlyList<IClientObserver> Observers { get; init; } = [];

    /// <summary>
    /// Creates a client with these connection settings, which producers and consumers of different groups can share as <see
    /// cref="Client"/>. Dispose it after them.
    /// </summary>
    /// <exception cref="ArgumentException">The options contain no name servers.</exception>
    public RocketMQClient CreateClient() => (this with { Client = null }).OpenClient().Client;

    /// <summary>Returns the client to use. Owned: the caller must dispose it.</summary>
    /// <exception cref="ArgumentException">The options contain neither name servers nor a client.</exception>
    internal (RocketMQClient Client, bool Owned) OpenClient(string? instanceName = null, int maxMessageBytes = 4 * 1024 * 1024)
    {
        if (Client is { } shared)
        {
            return string.IsNullOrEmpty(NamespaceV2) || NamespaceV2 == shared.Connection.Options.NamespaceV2
                ? (shared, false)
                : throw new ArgumentException(
                    $"the shared Client doesn't have the NamespaceV2 {NamespaceV2}: set it in the client's options");
        }

        if (NameServers.Length == 0)
            throw new ArgumentException("neither NameServers nor Client is set: write addresses as 127.0.0.1:9876;127.0.0.1:9877");
        var options = new RocketMQClientOptions
        {
            NameServers = NameServerList.Parse(NameServers),
            RequestTimeout = RequestTimeout,
            ConnectTimeout = ConnectTimeout,
            RouteMaxAge = RouteInterval,
            HeartbeatInterval = HeartbeatInterval,
            MaxMessageBytes = maxMessageBytes,
            InstanceName = InstanceName ?? instanceName,
            NamespaceV2 = NamespaceV2,
            Credentials = Credentials,
            CredentialsProvider = CredentialsProvider,
            Tls = Tls,
            SerializeType = SerializeType,
            Time = Time,
        };
        return (new RocketMQClient(options, LoggerFactory), true);
    }

    protected static TimeSpan Positive(TimeSpan value, [CallerMemberName] string name = "") =>
        value > TimeSpan.Zero ? value : throw new ArgumentOutOfRangeException(name, value, "must be positive");

    protected static int AtLeast(int minimum, int value, [CallerMemberName] string name = "") =>
        value >= minimum ? value : throw new ArgumentOutOfRangeException(name, value, $"must be at least {minimum}");
}
