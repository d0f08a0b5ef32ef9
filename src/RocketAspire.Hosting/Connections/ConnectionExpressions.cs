using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Client;
using RocketAspire.Clusters.Lint;

namespace RocketAspire.Hosting.Connections;

/// <summary>
/// The addresses that a resource gets when it refers to the cluster. A network address is the same for processes and containers. In a
/// container a loopback address means the container itself, so Aspire resolves that address for each resource.
/// </summary>
/// <remarks>
/// A container reaches a loopback address through Aspire's tunnel. That helps only clients of the proxy, because brokers advertise their
/// own addresses.
/// </remarks>
internal static class ConnectionExpressions
{
    public const string ProxyEndpoint = "ProxyEndpoint";
    public const string ProxyRemotingEndpoint = "ProxyRemotingEndpoint";

    /// <summary><c>ip:port;ip:port</c>.</summary>
    public static ReferenceExpression NameServers(RocketMQClusterResource cluster)
    {
        if (cluster.Existing is { } existing) return ReferenceExpression.Create($"{existing.NameServers}");
        if (cluster.Published is { } published) return published;
        var builder = new ReferenceExpressionBuilder();
        foreach (var node in cluster.Nodes.Where(static n => n.IsNameServer))
        {
            if (!builder.IsEmpty) builder.AppendLiteral(";");
            if (LeadsEverywhere(node.Address)) builder.AppendLiteral(node.Address);
            // Only IP addresses are safe: brokers and clients could resolve a host name differently.
            else builder.Append($"{node.Endpoint.Property(EndpointProperty.IPV4Host)}:{node.Endpoint.Property(EndpointProperty.Port)}");
        }

        return builder.Build();
    }

    /// <summary>A connection string with keys; with neither keys nor an account, only the name servers.</summary>
    /// <param name="account">Null: the cluster's.</param>
    /// <param name="nameServers">Null: the cluster's.</param>
    public static ReferenceExpression WithKeys(
        RocketMQClusterResource cluster, IEnumerable<(string Key, string Value)> keys, ConnectionAccount? account = null,
        ReferenceExpression? nameServers = null)
    {
        (account, nameServers) = (account ?? cluster.Account, nameServers ?? NameServers(cluster));
        keys = keys.Concat(cluster.Existing?.Tls.Select(static pair => (pair.Key, pair.Value)) ?? []);
        if (!keys.Any() && account is null) return nameServers;
        var builder = new ReferenceExpressionBuilder();
        builder.Append($"{ConnectionKeys.NameServers}=\"{nameServers}\"");
        foreach (var (key, value) in keys)
            builder.Append($";{key}={(value.Contains(';', StringComparison.Ordinal) ? $"\"{value}\"" : value)}");
        if (account is var (name, secret))
            builder.Append($";{ConnectionKeys.AccessKey}=\"{name}\";{ConnectionKeys.SecretKey}=\"{secret}\"");
        return builder.Build();
    }

    public static IEnumerable<KeyValuePair<string, ReferenceExpression>> Properties(
        RocketMQClusterResource cluster, IEnumerable<(string Key, string Value)> keys) =>
        cluster.CombineProperties(keys.Select(static pair => KeyValuePair.Create(pair.Key, ReferenceExpression.Create($"{pair.Value}"))));

    /// <summary>The connection properties, which services in any language get as environment variables.</summary>
    public static IEnumerable<KeyValuePair<string, ReferenceExpression>> Properties(RocketMQClusterResource cluster)
    {
        yield return new(ConnectionKeys.NameServers, NameServers(cluster));
        if (cluster.Account is var (name, secret))
        {
            yield return new(ConnectionKeys.AccessKey, name);
            yield return new(ConnectionKeys.SecretKey, secret);
        }

        if (cluster.Existing is { } existing)
        {
            if (existing.Proxy is { } named) yield return new(ProxyEndpoint, ReferenceExpression.Create($"{named}"));
            foreach (var (key, value) in existing.Tls) yield return new(key, ReferenceExpression.Create($"{value}"));
        }

        foreach (var property in cluster.PublishedProperties) yield return property;
        if (cluster.Published is not null || cluster.Nodes.FirstOrDefault(static n => n.IsNameServer) is not { } first) yield break;
        if (LeadsEverywhere(first.Address))
        {
            var colon = first.Address.LastIndexOf(':');
            yield return new("Host", ReferenceExpression.Create($"{first.Address[..colon]}"));
            yield return new("Port", ReferenceExpression.Create($"{first.Address[(colon + 1)..]}"));
        }
        else
        {
            yield return new("Host", ReferenceExpression.Create($"{first.Endpoint.Property(EndpointProperty.IPV4Host)}"));
            yield return new("Port", ReferenceExpression.Create($"{first.Endpoint.Property(EndpointProperty.Port)}"));
        }

        // The AppHost may have removed the proxy from the model. A reference to its address would then never resolve.
        if (cluster.Proxy is not { } proxy || !ClusterBuilder.Of(cluster).HasInModel(proxy.Resource)) yield break;
        yield return new(
            ProxyEndpoint,
            cluster.Topology?.Proxy is { } place && LeadsEverywhere(place.Address)
                ? ReferenceExpression.Create($"{place.Address}")
                : ReferenceExpression.Create($"{proxy.Property(EndpointProperty.HostAndPort)}")
        );
        if (cluster.ProxyRemoting is not { } remoting || cluster.Topology?.Proxy is not { } at) yield break;
        // The port may move at the start, so the expression refers to the endpoint.
        yield return new(
            ProxyRemotingEndpoint,
            LeadsEverywhere(at.Address)
                ? ReferenceExpression.Create($"{at.Host}:{remoting.Property(EndpointProperty.TargetPort)}")
                : ReferenceExpression.Create($"{remoting.Property(EndpointProperty.IPV4Host)}:{remoting.Property(EndpointProperty.Port)}")
        );
    }

    /// <summary>Whether the address leads to the same place from a container and from a process.</summary>
    /// <param name="address"><c>host:port</c>.</param>
    public static bool LeadsEverywhere(string address) => !AddressRules.IsLoopback(address[..address.LastIndexOf(':')]);
}
