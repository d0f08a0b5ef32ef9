using RocketAspire.Client.Common;
using RocketAspire.Remoting;

namespace RocketAspire.Client;

/// <summary>The options of a <see cref="RocketMQClient"/> or <see cref="RocketMQConnection"/>.</summary>
public sealed record RocketMQClientOptions
{
    /// <summary>
    /// The name server addresses, each as <c>ip:port</c>. <see cref="NameServerList.Parse"/> reads them from a connection string.
    /// </summary>
    public required IReadOnlyList<string> NameServers { get; init; }

    /// <summary>
    /// The instance id that the client sends with each request, as serverless instances of Alibaba Cloud require. It doesn't change topic
    /// or group names. By default, none is sent. Apache's client calls this <c>namespaceV2</c>.
    /// </summary>
    public string? NamespaceV2 { get; init; }

    /// <summary>How long the client waits for the response to one request. The default is 3 seconds.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>How long the client waits for a TCP connection to open. The default is 3 seconds.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// How long the client uses a topic's route (its brokers and queues) before it asks a name server again. The default is 30 seconds.
    /// </summary>
    public TimeSpan RouteMaxAge { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The maximum size in bytes of a message body that a <see cref="MessageSender"/> sends. The default is 4 MiB, which is also the
    /// default limit of brokers. Producers use <see cref="RocketMQProducerOptions.MaxMessageBytes"/> instead.
    /// </summary>
    public int MaxMessageBytes { get; init; } = 4 * 1024 * 1024;

    /// <summary>The account that signs requests, for brokers with access control (ACL). By default, requests are not signed.</summary>
    public AclCredentials? Credentials { get; init; }

    /// <summary>
    /// A function that supplies credentials that change over time, such as temporary tokens. The client calls it again before
    /// <see cref="AclCredentials.ExpiresAt"/> (every five minutes if that isn't set), and when a broker refuses the account. While the
    /// function fails, the client keeps the old credentials. By default, the client uses the fixed <see cref="Credentials"/>.
    /// </summary>
    public Func<CancellationToken, ValueTask<AclCredentials>>? CredentialsProvider { get; init; }

    /// <summary>The TLS settings for connections to name servers and brokers. By default, connections are not encrypted.</summary>
    public TlsClient? Tls { get; init; }

    /// <summary>
    /// Whether the client sends requests to a broker's VIP port, which is its registered port minus 2. Pulls always use the registered
    /// port. The default is false. Apache's client calls this <c>vipChannelEnabled</c>.
    /// </summary>
    public bool VipChannel { get; init; }

    /// <summary>
    /// How often the client sends a heartbeat to each broker. The default is 30 seconds. Brokers drop a client after 120 seconds without
    /// one.
    /// </summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The part of the client id after the address. The default is built from the process id and the time, which makes the id unique. See
    /// <see cref="RocketMQEndpointOptions.InstanceName"/> before you set it.
    /// </summary>
    public string? InstanceName { get; init; }

    /// <summary>
    /// The format of request headers. The default is RocketMQ's binary format, which is faster and which every Apache broker reads. Headers
    /// that don't fit it are sent as JSON. Choose <see cref="SerializeType.Json"/> for a gateway that reads only JSON.
    /// </summary>
    public SerializeType SerializeType { get; init; } = SerializeType.RocketMQ;

    /// <summary>The clock for timeouts, intervals and timestamps. The default is <see cref="TimeProvider.System"/>.</summary>
    public TimeProvider Time { get; init; } = SystemClock.Current;

    /// <summary>Lets the command line reach nodes through forwarded ports; null: plain sockets.</summary>
    internal IPeerNetwork? Network { get; init; }
}
