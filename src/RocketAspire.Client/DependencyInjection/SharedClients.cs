using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Client.Messages;

namespace RocketAspire.Client.DependencyInjection;

/// <summary>
/// The application's clients: its producers, consumers and health checks of one cluster use the same connections. A second producer or
/// consumer of the same group gets a client of its own, because brokers tell the members of a group apart by their clients.
/// </summary>
internal sealed class SharedClients(ILoggerFactory? loggerFactory = null) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ConnectionKey, Shared> _clients = [];
    private readonly Dictionary<string, int> _clientsByName = [];
    private readonly InstanceClaims _claims = new((loggerFactory ?? NullLoggerFactory.Instance).CreateLogger<RocketMQClient>());

    public static RocketMQProducerOptions Blank => new() { Group = "none" };

    /// <summary>The client for calls that belong to no group.</summary>
    public RocketMQClient Get(RocketMQClientSettings settings, RocketMQProducerOptions? configured = null)
    {
        configured ??= Blank;
        var key = ConnectionKey.Of(settings, configured);
        lock (_lock) return (_clients.GetValueOrDefault(key) ?? Open(key, settings.Apply(configured))).Client;
    }

    /// <summary>Returns the options with the shared client, unless they need one of their own.</summary>
    /// <param name="settings">The settings that the options were made from.</param>
    /// <param name="made">The options as they followed from the settings and the configuration.</param>
    public T Share<T>(RocketMQClientSettings settings, T made, T options)
        where T : RocketMQEndpointOptions
    {
        if (options.Client is not null) return options;
        var member =
            $"{(options is RocketMQProducerOptions ? "producer" : "consumer")} {Namespaces.Wrap(options.Namespace, options.Group)}";
        lock (_lock)
        {
            var shared = HasSameConnection(made, options) ? Open(ConnectionKey.Of(settings, made), made) : null;
            var client = shared?.Members.Add(member) == true ? shared.Client : null;
            var isNamedByCode = !ReferenceEquals(options.InstanceName, made.InstanceName);
            if (isNamedByCode) return options with { Client = client };
            var named = client is null ? Numbered(options) : options with { Client = client };
            var hasName = _claims.TryClaim(options, member, client?.Connection.Options.InstanceName ?? named.InstanceName);
            return hasName ? named : options with { InstanceName = null };
        }
    }

    public async ValueTask DisposeAsync()
    {
        List<Shared> all;
        lock (_lock)
        {
            all = [.. _clients.Values];
            _clients.Clear();
        }

        foreach (var shared in all) await shared.Client.DisposeAsync().ConfigureAwait(false);
        lock (_lock) _claims.Dispose();
    }

    private static bool HasSameConnection(RocketMQEndpointOptions made, RocketMQEndpointOptions options) =>
        options.NameServers == made.NameServers
        && options.NamespaceV2 == made.NamespaceV2
        && options.InstanceName == made.InstanceName
        && options.RequestTimeout == made.RequestTimeout
        && options.ConnectTimeout == made.ConnectTimeout
        && options.RouteInterval == made.RouteInterval
        && options.HeartbeatInterval == made.HeartbeatInterval
        && options.Credentials == made.Credentials
        && options.CredentialsProvider == made.CredentialsProvider
        && options.Tls == made.Tls
        && options.SerializeType == made.SerializeType
        && options.Time == made.Time
        && options.LoggerFactory == made.LoggerFactory
        && (options as RocketMQProducerOptions ?? Blank).MaxMessageBytes == Blank.MaxMessageBytes;

    /// <summary>A configured InstanceName reaches all clients of the application, but brokers tell them apart by it.</summary>
    private T Numbered<T>(T options)
        where T : RocketMQEndpointOptions
    {
        if (options.InstanceName is not { } name) return options;
        var number = _clientsByName[name] = _clientsByName.GetValueOrDefault(name) + 1;
        return number == 1 ? options : options with { InstanceName = $"{name}#{number}" };
    }

    private Shared Open(ConnectionKey key, RocketMQEndpointOptions options)
    {
        if (!_clients.TryGetValue(key, out var shared))
            _clients.Add(key, shared = new Shared(Numbered(options with { LoggerFactory = loggerFactory }).OpenClient().Client));
        return shared;
    }

    private sealed record Shared(RocketMQClient Client)
    {
        /// <summary>The producers' and consumers' groups that use it.</summary>
        public HashSet<string> Members { get; } = new(StringComparer.Ordinal);
    }

    private sealed record ConnectionKey(
        string? NameServers, string? AccessKey, string? SecretKey, string? SecurityToken, Delegate? CredentialsProvider, bool Tls,
        string? Roots, bool TrustAny, TimeSpan? RequestTimeout, string? NamespaceV2, (bool, string?, string?) NameCheckAndCertificate,
        (string?, TimeSpan, TimeSpan, TimeSpan, SerializeType) Options)
    {
        public static ConnectionKey Of(RocketMQClientSettings settings, RocketMQEndpointOptions options) => new(
            settings.ConnectionString, settings.AccessKey, settings.SecretKey, settings.SecurityToken, settings.CredentialsProvider,
            settings.UseTls, settings.TlsTrustCertPath, settings.TlsTrustAny, settings.RequestTimeout, settings.NamespaceV2,
            (settings.TlsCheckName, settings.TlsCertPath, settings.TlsKeyPath),
            (options.InstanceName, options.ConnectTimeout, options.RouteInterval, options.HeartbeatInterval, options.SerializeType));
    }
}
