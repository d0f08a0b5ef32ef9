using System.Runtime.CompilerServices;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Client.DependencyInjection;

namespace RocketAspire.Client;

/// <summary>
/// The settings that producers, consumers, receivers and admin clients share. Later sources override earlier ones: the section
/// <c>Aspire:RocketMQ:Client</c>, the section <c>Aspire:RocketMQ:Client:NAME</c>, the connection string NAME, then code.
/// </summary>
public class RocketMQClientSettings
{
    private bool _hasWarnedOfTls;
    private bool? _tlsCheckName;

    /// <summary>
    /// The address of the cluster: its name servers (<c>127.0.0.1:9876;127.0.0.1:9877</c>), the remoting port of a proxy, or a managed
    /// service. Required.
    /// </summary>
    /// <remarks>
    /// A connection string from an AppHost can consist of <c>key=value</c> pairs. This property then keeps only the name servers, and the
    /// other values are copied to the matching settings.
    /// </remarks>
    public string? ConnectionString
    {
        get;
        set
        {
            (field, WrongKey) = (value, null);
            KeyedConnection.Apply(this);
        }
    }

    /// <summary>
    /// The account name for brokers with access control (ACL). Set it together with <see cref="SecretKey"/>. By default, requests are not
    /// signed.
    /// </summary>
    public string? AccessKey { get; set; }

    /// <summary>The secret that signs requests. Set it together with <see cref="AccessKey"/>.</summary>
    public string? SecretKey { get; set; }

    /// <summary>The token of temporary credentials, which is sent with <see cref="AccessKey"/>. By default, there is none.</summary>
    public string? SecurityToken { get; set; }

    /// <summary>
    /// The prefix that producers, consumers and receivers add to topic and group names (<c>NAMESPACE%topic</c>). By default there is none,
    /// unless the name server's host name begins with an instance id (<c>MQ_INST_…</c>).
    /// </summary>
    public string? Namespace { get; set; }

    /// <inheritdoc cref="RocketMQClientOptions.NamespaceV2"/>
    public string? NamespaceV2 { get; set; }

    /// <summary>
    /// Whether the client connects to name servers and brokers with TLS and checks their certificates. The default is false. Without it,
    /// the other TLS settings have no effect, and connections are not encrypted.
    /// </summary>
    public bool UseTls { get; set; }

    /// <summary>The path of a PEM file with the root certificates to trust. By default, the client trusts those of the system.</summary>
    public string? TlsTrustCertPath { get; set; }

    /// <summary>
    /// Whether the client rejects a certificate that doesn't match the server's address. The default is true. Turn it off only for
    /// nodes whose addresses change, with a root in <see cref="TlsTrustCertPath"/> that signs only for this cluster.
    /// </summary>
    public bool TlsCheckName { get => _tlsCheckName ?? true; set => _tlsCheckName = Assign(value); }

    /// <summary>
    /// The path of a PEM file with the client certificate, for servers that require one. Set it together with <see cref="TlsKeyPath"/>. By
    /// default, the client presents no certificate.
    /// </summary>
    public string? TlsCertPath { get; set; }

    /// <summary>The path of a PEM file with the unencrypted private key for <see cref="TlsCertPath"/>.</summary>
    public string? TlsKeyPath { get; set; }

    /// <summary>
    /// Whether the client accepts any server certificate, such as a self-signed one, without checking it. The default is false. It can't be
    /// combined with <see cref="TlsTrustCertPath"/> or an explicit <see cref="TlsCheckName"/>.
    /// </summary>
    public bool TlsTrustAny { get; set => field = Assign(value); }

    /// <summary>How long the client waits for the response to one request. The default is 3 seconds.</summary>
    public TimeSpan? RequestTimeout { get; set; }

    /// <summary>
    /// Whether to leave out the health check for this connection. The default is false. The check stays if another registration with this
    /// connection name doesn't set it, such as the producer of an outbox.
    /// </summary>
    public bool DisableHealthChecks { get; set; }

    /// <summary>Whether to turn off the client's OpenTelemetry traces. The default is false.</summary>
    public bool DisableTracing { get; set; }

    /// <summary>Whether to turn off the client's OpenTelemetry metrics. The default is false.</summary>
    public bool DisableMetrics { get; set; }

    /// <summary>
    /// Whether producers and consumers record each send and delivery in RocketMQ's trace topic. Receivers record nothing. This is
    /// independent of OpenTelemetry. The default is false.
    /// </summary>
    public bool EnableMessageTrace { get; set; }

    /// <summary>The topic that receives message traces. By default, <see cref="AccessChannel"/> selects it.</summary>
    public string? TraceTopic { get; set; }

    /// <summary>The kind of cluster that receives message traces. The default is <see cref="Client.AccessChannel.Local"/>.</summary>
    public AccessChannel? AccessChannel { get; set; }

    internal string ConfigurationHint { get; set; } = "set ConnectionString to addresses as 127.0.0.1:9876;127.0.0.1:9877";

    /// <summary>What is wrong with a value of the connection string's keys; null when nothing is.</summary>
    internal string? WrongKey { get; set; }

    internal Func<CancellationToken, ValueTask<AclCredentials>>? CredentialsProvider { get; private set; }

    /// <summary>The names of all configured connection strings, for error messages; null: the settings come from code.</summary>
    internal IReadOnlyList<string>? OtherNames { get; set; }

    /// <summary>Settings that code has assigned. Their values alone don't show an assigned default.</summary>
    internal HashSet<string> Assigned { get; } = [];

    /// <summary>
    /// Signs requests with credentials that change over time, such as temporary tokens. The client calls <paramref name="provider"/> again
    /// before they expire. See <see cref="RocketMQClientOptions.CredentialsProvider"/>.
    /// </summary>
    public void UseCredentials(Func<CancellationToken, ValueTask<AclCredentials>> provider) => CredentialsProvider = provider;

    /// <summary>
    /// Fills these settings from the configuration, using the same sources as <c>AddRocketMQProducer</c>. Use it in libraries that create
    /// producers and consumers themselves. From the sections, it reads only the properties of this base class, and not those of a derived
    /// class, such as <c>Group</c>.
    /// </summary>
    /// <param name="connectionName">The name of the connection string. In an AppHost, this is the name of the cluster resource.</param>
    /// <exception cref="ArgumentException">The connection name is null or blank.</exception>
    public void ReadFrom(IConfiguration configuration, string connectionName) =>
        Registration.Fill(this, configuration, connectionName, static (from, to) => from.Bind(to));

    internal IReadOnlyList<string> NameServers()
    {
        if (string.IsNullOrWhiteSpace(ConnectionString) && BuildStep.IsRunning) return [BuildStep.NoNameServer];
        if (string.IsNullOrWhiteSpace(ConnectionString))
            throw new InvalidOperationException($"no name servers: {ConfigurationHint}{InAppHost()}{Existing()}");
        if (WrongKey is not null) throw new InvalidOperationException($"{WrongKey} ({ConfigurationHint})");
        try
        {
            return NameServerList.Parse(ConnectionString);
        }
        catch (FormatException e)
        {
            throw new InvalidOperationException($"{e.Message} ({ConfigurationHint})", e);
        }
    }

    private protected T Assign<T>(T value, [CallerMemberName] string name = "")
    {
        Assigned.Add(name);
        return value;
    }

    private string InAppHost() => OtherNames is null ? ""
        : ". In an AppHost, WithReference sets it from the result of AddRocketMQ, AddTopic or AddConsumerGroup of that name";

    private string Existing() =>
        OtherNames switch
        {
            null => "",
            [] => ". There are no connection strings",
            _ => $". The connection strings that exist are {string.Join(", ", OtherNames)}",
        };

    internal AclCredentials? Credentials() =>
        (AccessKey, SecretKey) switch
        {
            (null or "", null or "") => null,
            ({ Length: > 0 } name, { Length: > 0 } secret) => new AclCredentials(name, secret, SecurityToken),
            _ => throw new InvalidOperationException($"AccessKey and SecretKey must be set together, and one is missing "
                + $"({ConfigurationHint})"),
        };

    internal TlsClient? Tls(ILoggerFactory? logs)
    {
        var restriction = TlsTrustCertPath is not null ? nameof(TlsTrustCertPath) : _tlsCheckName is true ? nameof(TlsCheckName) : null;
        if (TlsTrustAny && restriction is not null)
        {
            throw new InvalidOperationException(
                $"TlsTrustAny accepts every certificate, and {restriction} restricts them: set only one of them ({ConfigurationHint})"
            );
        }
        var hasCertificate = !string.IsNullOrEmpty(TlsCertPath);
        if (hasCertificate == string.IsNullOrEmpty(TlsKeyPath))
            throw new InvalidOperationException($"TlsCertPath and TlsKeyPath must be set together ({ConfigurationHint})");
        if (!UseTls)
        {
            // Not an error: one environment may turn off what the shared configuration prepares.
            var ignored = restriction ?? (hasCertificate ? nameof(TlsCertPath) : TlsTrustAny ? nameof(TlsTrustAny) : null);
            if (ignored is null || logs is null || _hasWarnedOfTls) return null;
            _hasWarnedOfTls = true;
            Log.TlsIsOff(logs.CreateLogger<RocketMQClient>(), ignored, ConnectionString);
            return null;
        }

        TlsClient? tls = null;
        try
        {
            tls = TlsTrustAny ? TlsClient.TrustingAll
                : TlsCheckName ? TlsClient.CheckingName(TlsTrustCertPath)
                : TlsClient.CheckingRoots(TlsTrustCertPath);
            return hasCertificate ? tls.WithCertificate(TlsCertPath!, TlsKeyPath!) : tls;
        }
        catch (InvalidDataException e)
        {
            var setting = tls is null ? nameof(TlsTrustCertPath) : nameof(TlsCertPath);
            throw new InvalidOperationException($"{setting}: {e.Message} ({ConfigurationHint})", e);
        }
    }

    /// <summary>
    /// Returns a copy of a producer's or consumer's options with the shared settings applied: addresses, namespace, credentials, TLS,
    /// request timeout and telemetry.
    /// </summary>
    /// <exception cref="InvalidOperationException">A setting is missing or invalid. The message says where to set it.</exception>
    /// <exception cref="ArgumentException">The request timeout isn't positive, or the trace topic's name is invalid.</exception>
    public T Apply<T>(T options)
        where T : RocketMQEndpointOptions
    {
        return options with
        {
            NameServers = string.Join(';', NameServers()),
            Namespace = Namespace ?? options.Namespace,
            NamespaceV2 = NamespaceV2 ?? options.NamespaceV2,
            Credentials = Credentials() ?? options.Credentials,
            CredentialsProvider = CredentialsProvider ?? options.CredentialsProvider,
            Tls = Tls(options.Tls is null ? options.LoggerFactory : null) ?? options.Tls,
            RequestTimeout = RequestTimeout ?? options.RequestTimeout,
            DisableTracing = DisableTracing,
            DisableMetrics = DisableMetrics,
            EnableMessageTrace = EnableMessageTrace,
            TraceTopic = TraceTopic ?? options.TraceTopic,
            AccessChannel = AccessChannel ?? options.AccessChannel,
        };
    }
}

/// <summary>The settings of a producer that <c>AddRocketMQProducer</c> registers.</summary>
public sealed class RocketMQProducerSettings : RocketMQClientSettings
{
    /// <summary>
    /// The producer group. The default is the application's name, with <c>_</c> for characters that a group name can't contain.
    /// </summary>
    public string? Group { get; set; }

    /// <summary>
    /// The time limit for one send, including all retries. The default is 10 seconds. A send that runs out of time throws
    /// <c>RocketMQSendException</c>, or <c>RocketMQNameServersUnavailableException</c> if no name server answers. Zero or a negative value
    /// keeps the producer from starting. A registered <c>rocketmq-send</c> resilience pipeline can repeat the whole send, each time with
    /// this limit.
    /// </summary>
    public TimeSpan? SendTimeout { get; set; }

    /// <summary>
    /// How many times the producer retries a failed send. The default is 2. Attempts that find no connection, no master or a busy broker
    /// don't count, and are repeated until <see cref="SendTimeout"/>. With 0, the producer makes exactly one attempt, unless a registered
    /// <c>rocketmq-send</c> resilience pipeline repeats the send. A negative value keeps the producer from starting.
    /// </summary>
    public int? MaxRetries { get; set; }

    /// <inheritdoc cref="RocketMQProducerOptions.TransactionTopics"/>
    public IList<string> TransactionTopics { get; } = [];
}
