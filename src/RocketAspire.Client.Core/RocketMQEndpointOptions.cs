using System.Numerics;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Telemetry;

namespace RocketAspire.Client;

/// <summary>The options that producers, consumers and receivers share.</summary>
public abstract record RocketMQEndpointOptions
{
    private readonly string? _namespaceOfAddress;
    private readonly AclCredentials? _accountOfAddress;
    private readonly TlsClient? _tlsOfAddress;

    /// <summary>
    /// The address of the cluster: its name servers (<c>127.0.0.1:9876;127.0.0.1:9877</c>), the remoting port of a proxy, or a managed
    /// service. Required unless <see cref="Client"/> is set. Credentials and TLS keys in a connection string become the defaults of
    /// <see cref="Credentials"/> and <see cref="Tls"/>.
    /// </summary>
    /// <exception cref="FormatException">The address list is invalid; the one-line message describes the problem.</exception>
    /// <exception cref="InvalidDataException">
    /// The connection string names a file of trusted root certificates that can't be used.
    /// </exception>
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
    /// A client to share with other producers and consumers. Its name servers, timeouts, TLS settings and credentials then apply instead of
    /// those in these options. By default, each producer or consumer creates its own client.
    /// </summary>
    public RocketMQClient? Client { get; init; }

    /// <summary>The name of the producer or consumer group, without its namespace.</summary>
    /// <exception cref="ArgumentException">The group's name is invalid.</exception>
    public required string Group
    {
        get;
        init => field = NameAdvice.WhyInvalidGroup(value) is { } reason ? throw new ArgumentException(reason, nameof(Group)) : value;
    }

    /// <summary>
    /// The prefix that the client adds to topic and group names (<c>NAMESPACE%topic</c>). By default there is none, unless the name
    /// server's host name begins with an instance id (<c>MQ_INST_…</c>). An empty string turns that off too.
    /// </summary>
    public string? Namespace { get => field ?? (Client is { } shared ? shared.NamespaceOfAddress : _namespaceOfAddress); init; }

    /// <inheritdoc cref="RocketMQClientOptions.NamespaceV2"/>
    public string? NamespaceV2 { get; init; }

    /// <summary>
    /// The part of the client id after the address. The default is built from the process id and the time. If you set it, give each process
    /// its own name, even on different machines, because containers often have the same address. Brokers treat two consumers with the same
    /// id as one member, and both then receive the same messages.
    /// </summary>
    public string? InstanceName { get; init; }

    /// <summary>How long the client waits for the response to one request. The default is 3 seconds.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is zero or negative.</exception>
    public TimeSpan RequestTimeout { get; init => field = Positive(value); } = TimeSpan.FromSeconds(3);

    /// <summary>How long the client waits for a TCP connection to open. The default is 3 seconds.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is zero or negative.</exception>
    public TimeSpan ConnectTimeout { get; init => field = Positive(value); } = TimeSpan.FromSeconds(3);

    /// <summary>How often the client asks a name server for each topic's brokers and queues. The default is 30 seconds.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is zero or negative.</exception>
    public TimeSpan RouteInterval { get; init => field = Positive(value); } = TimeSpan.FromSeconds(30);

    /// <summary>How often the client sends a heartbeat to each broker. The default is 30 seconds.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is zero or negative.</exception>
    public TimeSpan HeartbeatInterval { get; init => field = Positive(value); } = TimeSpan.FromSeconds(30);

    /// <summary>How long <c>DisposeAsync</c> waits for running sends or handlers to finish. The default is 10 seconds.</summary>
    public TimeSpan StopGrace { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The account that signs requests, for brokers with access control (ACL). The default is the account in the connection string. Without
    /// one, requests are not signed.
    /// </summary>
    public AclCredentials? Credentials { get => field ?? _accountOfAddress; init; }

    /// <inheritdoc cref="RocketMQClientOptions.CredentialsProvider"/>
    public Func<CancellationToken, ValueTask<AclCredentials>>? CredentialsProvider { get; init; }

    /// <summary>The TLS settings. The default comes from the connection string. Without any, connections are not encrypted.</summary>
    public TlsClient? Tls { get => field ?? _tlsOfAddress; init; }

    /// <inheritdoc cref="RocketMQClientOptions.SerializeType"/>
    public SerializeType SerializeType { get; init; } = SerializeType.RocketMQ;

    /// <summary>The clock for timeouts, intervals and timestamps. The default is <see cref="TimeProvider.System"/>.</summary>
    public TimeProvider Time { get; init; } = SystemClock.Current;

    /// <summary>
    /// The factory that creates the loggers. The default is that of the shared <see cref="Client"/>. Without either, nothing is logged.
    /// </summary>
    public ILoggerFactory? LoggerFactory { get; init; }

    /// <summary>Whether to create no spans, even if <see cref="ClientTelemetry.Name"/> has listeners. The default is false.</summary>
    public bool DisableTracing { get; init; }

    /// <summary>Whether to record no metrics, even if <see cref="ClientTelemetry.Name"/> has listeners. The default is false.</summary>
    public bool DisableMetrics { get; init; }

    /// <summary>
    /// Whether producers and consumers with a handler record each send and delivery in <see cref="TraceTopic"/>, where RocketMQ's dashboard
    /// and mqadmin can read them. This is independent of OpenTelemetry. The default is false.
    /// </summary>
    public bool EnableMessageTrace { get; init; }

    /// <summary>
    /// The topic that receives message traces. By default, <see cref="AccessChannel"/> selects it. Apache's client calls this
    /// <c>customizedTraceTopic</c>.
    /// </summary>
    /// <exception cref="ArgumentException">The topic's name is invalid.</exception>
    public string? TraceTopic
    {
        get;
        init => field = value is not null && NameAdvice.WhyInvalidTopic(value) is { } reason
            ? throw new ArgumentException(reason, nameof(TraceTopic))
            : value;
    }

    /// <summary>
    /// The kind of cluster that receives message traces, which selects their topic and format. The default is
    /// <see cref="AccessChannel.Local"/>.
    /// </summary>
    public AccessChannel AccessChannel { get; init; }

    internal IReadOnlyList<IClientObserver> Observers { get; init; } = [];

    /// <summary>
    /// Creates a client with these connection settings, which producers and consumers of different groups can share as <see
    /// cref="Client"/>. Dispose it after them.
    /// </summary>
    /// <exception cref="ArgumentException">The options contain no name servers.</exception>
    public RocketMQClient CreateClient() => (this with { Client = null }).OpenClient().Client;

    /// <summary>Returns the client to use. Owned: the caller must dispose it.</summary>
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

    /// <summary>Returns the value if it is greater than zero.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is zero or negative.</exception>
    private protected static TimeSpan Positive(TimeSpan value, [CallerMemberName] string name = "") =>
        value > TimeSpan.Zero ? value : throw new ArgumentOutOfRangeException(name, value, "must be positive");

    /// <summary>Returns the value if it is at least <paramref name="minimum"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than <paramref name="minimum"/>.</exception>
    private protected static T AtLeast<T>(T minimum, T value, [CallerMemberName] string name = "")
        where T : INumber<T> =>
        value >= minimum ? value : throw new ArgumentOutOfRangeException(name, value, $"must be at least {minimum}");
}
