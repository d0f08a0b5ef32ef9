using RocketAspire.Client;

namespace RocketAspire.Console.Cluster;

/// <summary>The cluster that the console connects to, and the connection's settings. Immutable.</summary>
/// <param name="Credentials">The account that signs requests; null: requests are not signed.</param>
public sealed record ClusterTarget(
    IReadOnlyList<string> NameServers,
    AclCredentials? Credentials = null,
    bool Tls = false,
    bool VipChannel = false
)
{
    // Short, so that pages quickly show a node that doesn't answer.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    // The size of a frame (16 MiB) minus room for headers. A broker with a lower limit refuses larger messages itself.
    private const int MaxMessageBytes = (16 * 1024 * 1024) - (256 * 1024);

    /// <summary>One instance, so that two targets with this check are equal.</summary>
    internal static TlsClient SystemTrust { get; } = TlsClient.CheckingName(null);

    public static ClusterTarget Of(ConsoleOptions options) => new(options.NameServers, options.Credentials, options.Tls, options.VipChannel)
    {
        Trust = options.TrustsAny ? options.AnyTrust : options.Trust,
        TrustsAny = options.TrustsAny,
        Cluster = options.Cluster,
    };

    public TlsClient Trust { get; init; } = SystemTrust;

    public bool TrustsAny { get; init; }

    public string? Cluster { get; init; }

    /// <summary>Compares the addresses too, which equality of records doesn't.</summary>
    public bool IsSame(ClusterTarget other) =>
        NameServers.SequenceEqual(other.NameServers) && this == other with { NameServers = NameServers };

    /// <summary>Returns the nodes of an AppHost if this is its cluster. Users can add other clusters.</summary>
    internal IReadOnlyList<ExpectedNode> Among(IReadOnlyList<ExpectedNode> nodes) =>
        Cluster is null && nodes.Any(node => NameServers.Contains(node.Address)) ? nodes : [];

    /// <summary>Logs contain this text, so it has no secret key. Saved corrections contain it too, and a new wording ends them.</summary>
    public override string ToString() => string.Concat(
        string.Join(';', NameServers),
        Cluster is null ? "" : $", cluster {Cluster}",
        Tls ? ", with TLS" : "",
        TrustsAny ? ", any certificate" : "",
        VipChannel ? ", through the VIP port" : "",
        Credentials is null ? "" : $", as {Credentials.AccessKey}");

    public RocketMQConnection Connect(ILoggerFactory loggers) => new(
        new RocketMQClientOptions
        {
            NameServers = NameServers,
            RequestTimeout = Timeout,
            ConnectTimeout = Timeout,
            MaxMessageBytes = MaxMessageBytes,
            Credentials = Credentials,
            Tls = Tls ? Trust : null,
            VipChannel = VipChannel,
        },
        loggers);
}
