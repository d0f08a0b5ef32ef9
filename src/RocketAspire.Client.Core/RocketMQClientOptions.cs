using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Remoting.Tls;

namespace RocketAspire.Client;

/// <summary>Settings that all parts of a client share.</summary>
public sealed record RocketMQClientOptions
{
    /// <summary>The name servers as <c>ip:port</c>; see <see cref="NameServerList.Parse"/>.</summary>
    public required IReadOnlyList<string> NameServers { get; init; }

    /// <summary>
    /// The instance that each request names in its header, as serverless instances of Alibaba Cloud demand; null: none. Names of topics and
    /// groups stay unchanged. Apache: <c>namespaceV2</c>.
    /// </summary>
    public string? NamespaceV2 { get; init; }

    /// <summary>The timeout of one request. Apache: 3 s.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The timeout of one TCP connection attempt.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The age at which the client queries a route again. Apache: 30 s.</summary>
    public TimeSpan RouteMaxAge { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The maximum body size in bytes. Apache: 4 MiB, in client and broker.</summary>
    public int MaxMessageBytes { get; init; } = 4 * 1024 * 1024;

    /// <summary>The account that signs requests, for brokers with ACL; null: requests are unsigned.</summary>
    public AclCredentials? Credentials { get; init; }

    /// <summary>
    /// Returns the account that signs requests, for credentials that change, such as those of a security token service. The client asks
    /// again before <see cref="AclCredentials.ExpiresAt"/>, every five minutes without it, and when a broker refuses the account. It keeps
    /// the old credentials while the provider fails. Null: <see cref="Credentials"/> stay.
    /// </summary>
    public Func<CancellationToken, ValueTask<AclCredentials>>? CredentialsProvider { get; init; }

    /// <summary>TLS to name servers and brokers; null: unencrypted connections.</summary>
    public TlsClient? Tls { get; init; }

    /// <summary>
    /// Sends requests to the brokers' VIP port, which is two below the registered port. Pulls, which the VIP port doesn't support, go to
    /// the registered port. Apache: <c>vipChannelEnabled</c>.
    /// </summary>
    public bool VipChannel { get; init; }

    /// <summary>The interval of heartbeats to brokers. Apache: 30 s; brokers remove a client after 120 s without one.</summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The part of the client's id after the address. Null: process and time, which make the id unique. See <see
    /// cref="RocketMQEndpointOptions.InstanceName"/>.
    /// </summary>
    public string? InstanceName { get; init; }

    /// <summary>
    /// How headers of requests are written. Binary ones take less time, and every Apache broker reads them; what they can't hold goes as
    /// JSON. Choose <see cref="SerializeType.Json"/> for a gateway that reads nothing else.
    /// </summary>
    public SerializeType SerializeType { get; init; } = SerializeType.RocketMQ;

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Lets the command line reach nodes through forwarded ports; null: plain sockets.</summary>
    internal IPeerNetwork? Network { get; init; }
}
