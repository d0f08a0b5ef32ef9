using Aspire.Hosting.ApplicationModel;
using RocketAspire.Client;
using RocketAspire.Hosting.Connections;

namespace RocketAspire.Hosting;

/// <summary>A cluster that runs without the AppHost.</summary>
/// <param name="NameServers"><c>ip:port;ip:port</c>.</param>
/// <param name="Account">Null when its brokers ask for none.</param>
internal sealed record ExistingCluster(ParameterResource NameServers, ConnectionAccount? Account)
{
    private const string TrustAny = "--trust-any=true";

    /// <summary>The gRPC address of its proxy; null when the AppHost names none.</summary>
    public ParameterResource? Proxy { get; init; }

    /// <summary>The keys of its connection strings that turn TLS on; empty without TLS.</summary>
    public IReadOnlyDictionary<string, string> Tls { get; init; } = new Dictionary<string, string>();

    public IEnumerable<string> ConsoleArguments => Tls.Count == 0 ? []
        : Tls.ContainsKey(ConnectionKeys.TlsTrustAny) ? [TrustAny]
        : Tls.ContainsKey(ConnectionKeys.TlsCheckName) ? [Trust, TrustAny]
        : [Trust];

    private string Trust => "--trust=" + Tls.GetValueOrDefault(ConnectionKeys.TlsTrustCertPath, "system");

    /// <summary>What the terminal says when the cluster answers. With declarations it is ready only after their check.</summary>
    public static string FirstLine(RocketMQClusterResource cluster) => cluster.Declared.Count == 0
        ? $"{cluster.Name} is ready: the existing cluster answers"
        : $"{cluster.Name}: the existing cluster answers";
}
