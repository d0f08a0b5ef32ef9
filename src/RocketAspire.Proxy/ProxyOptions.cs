using System.Net;
using RocketAspire.Client;
using RocketAspire.Protocol.Config;
using RocketAspire.Proxy.Access;

namespace RocketAspire.Proxy;

/// <summary>What one proxy runs with. Limits and times default to Apache's.</summary>
/// <remarks>
/// Source: https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/config/ProxyConfig.java
/// </remarks>
internal sealed record ProxyOptions
{
    /// <summary>Name servers as <c>ip:port</c>.</summary>
    public required IReadOnlyList<string> NameServers { get; init; }

    /// <summary>In metrics.</summary>
    public string ClusterName { get; init; } = "DefaultCluster";

    /// <summary>In metrics.</summary>
    public string Name { get; init; } = Environment.MachineName;

    /// <summary>Where it listens; port 0 takes a free one.</summary>
    public IPEndPoint Listen { get; init; } = new(IPAddress.Loopback, 8081);

    /// <summary>
    /// The addresses that routes name for this proxy, as <c>host:port</c>. When empty, each client gets the address that it connected to.
    /// </summary>
    public IReadOnlyList<string> Advertised { get; init; } = [];

    /// <summary>
    /// The port for remoting clients, on the address of <see cref="Listen"/>; 0 takes a free one, null opens none. When the port is in use,
    /// the proxy logs a warning and runs without it.
    /// </summary>
    public int? RemotingPort { get; init; }

    /// <summary>The host that the routes of the remoting port name; null: the local address of the client's connection.</summary>
    public string? RemotingAccessHost { get; init; }

    /// <summary>Of the listener, and towards brokers and name servers.</summary>
    public TlsSettings Tls { get; init; } = new();

    /// <summary>The account that this proxy signs with towards brokers; null: it doesn't sign.</summary>
    public AclCredentials? Credentials { get; init; }

    /// <summary>What each account may do; null: all clients may do everything.</summary>
    public IAccessRules? Access { get; init; }

    /// <summary>
    /// Makes <see cref="Access"/> of what the cluster itself knows, asked with <see cref="Credentials"/>; null: it isn't asked.
    /// </summary>
    public Func<RocketMQAdmin, IAccessRules>? AccessOfCluster { get; init; }

    /// <summary>
    /// Whether a topic that isn't there yet may be sent to as a normal one where the brokers create topics by themselves.
    /// </summary>
    public bool AutoCreateTopics { get; init; } = true;

    /// <summary>
    /// The release whose proxy the gRPC port follows in transactions, batches and unknown topics; null: the more forgiving own rules.
    /// </summary>
    public ImitatedRelease? BehaveLike { get; init; }

    public bool ChecksMessageType { get; init; } = true;

    /// <summary>Longest wait for a broker's answer where the client gives no deadline.</summary>
    public TimeSpan SendTimeout { get; init; } = TimeSpan.FromSeconds(3);

    public int MaxMessageBytes { get; init; } = 4 * 1024 * 1024;

    /// <summary>
    /// Largest request, in bytes: more ends the call with RESOURCE_EXHAUSTED. Apache: room for 32 messages of the largest size.
    /// </summary>
    public int MaxRequestBytes { get; init; } = 130 * 1024 * 1024;

    public ProxyLimits Limits { get; init; } = new();

    /// <summary>How old settings of topics, groups and brokers may be.</summary>
    public TimeSpan MetadataMaxAge { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>A client that was not heard for so long and has no telemetry stream is forgotten.</summary>
    public TimeSpan ClientTimeout { get; init; } = TimeSpan.FromSeconds(120);

    /// <summary>
    /// A connection that is silent for so long is asked whether it lives, and is closed when it doesn't answer in the same time. At least a
    /// second.
    /// </summary>
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>How often brokers hear of the producers whose transactions they may have to ask about.</summary>
    public TimeSpan ProducerHeartbeatInterval { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>How often messages are looked through whose invisibility this proxy prolongs.</summary>
    public TimeSpan RenewInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Whether traces also show the successful calls that concern no message, such as heartbeats and route queries.</summary>
    public bool TracesHousekeeping { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Apache's proxy creates neither topics nor ordered groups.</summary>
    internal bool CreatesTopics => AutoCreateTopics && BehaveLike is null;
}
