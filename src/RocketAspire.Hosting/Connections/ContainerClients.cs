using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RocketAspire.Client;

namespace RocketAspire.Hosting.Connections;

/// <summary>
/// Containers of the application that refer to a cluster. Name servers and brokers tell each client the same addresses, and those must lead
/// to them from inside a container, too.
/// </summary>
internal static class ContainerClients
{
    /// <summary>Puts them on the cluster's network, and warns of those that can't reach the brokers.</summary>
    /// <param name="network">The network that the containers must join; null when there is none.</param>
    /// <param name="prepare">Makes what the cluster's nodes need on this machine, that network included.</param>
    public static void Connect(
        IResourceBuilder<RocketMQClusterResource> cluster, IServiceProvider services, string? network,
        Func<CancellationToken, Task> prepare)
    {
        var app = cluster.ApplicationBuilder;
        foreach (var client in ServiceConnections.ServicesOf(app, cluster.Resource).OfType<ContainerResource>())
        {
            if (network is not null) Join(app, client, network, prepare);
            if (Obstacle(client, cluster.Resource) is { } obstacle) Tell(services, cluster.Resource, client, obstacle);
        }
    }

    /// <summary>Whether the brokers tell clients an address that means the container itself.</summary>
    public static bool MissesBrokers(IResource client, RocketMQClusterResource cluster) =>
        client is ContainerResource
        && cluster.Nodes.FirstOrDefault(static n => !n.IsNameServer) is { } broker
        && !ConnectionExpressions.LeadsEverywhere(broker.Address);

    /// <summary>The connection properties that lead such a container to the proxy; none when it needs none, or there is no proxy.</summary>
    public static Dictionary<string, ReferenceExpression> AddressesFor(IResource client, RocketMQClusterResource cluster)
    {
        if (!MissesBrokers(client, cluster)) return [];
        if (cluster.ProxyOfContainers is var (host, grpc, remoting))
        {
            return new (string Key, string Value)[]
            {
                (ConnectionKeys.NameServers, $"{host}:{remoting}"), ("Host", host), ("Port", $"{remoting}"),
                (ConnectionExpressions.ProxyEndpoint, $"{host}:{grpc}"),
            }.ToDictionary(static pair => pair.Key, static pair => ReferenceExpression.Create($"{pair.Value}"));
        }

        return ConnectionExpressions.Properties(cluster).Where(static p => p.Key == ConnectionExpressions.ProxyRemotingEndpoint)
            .ToDictionary(static _ => ConnectionKeys.NameServers, static p => p.Value);
    }

    /// <summary>Says which clients in a container can't reach the cluster, and the remedy; null when all can.</summary>
    internal static string? Obstacle(IResource client, RocketMQClusterResource cluster)
    {
        if (!MissesBrokers(client, cluster)) return null;
        return $"{client.Name} is a container, and the brokers of {cluster.Name} tell clients a loopback address, which is the container "
            + $"itself there: {WhatWorksIn(client, cluster)}; "
            + "to let all clients connect, start the AppHost with --host and an address of this machine that containers reach";
    }

    private static string WhatWorksIn(IResource client, RocketMQClusterResource cluster)
    {
        var getsProxy = AddressesFor(client, cluster).Count > 0;
        if (getsProxy && PoppingGroupOf(client, cluster) is { } group)
            return $"it gets the proxy, where only clients of RocketMQ 5 can pop, so a .NET consumer of {group.Name} fails";
        if (getsProxy) return "it gets the proxy, which serves the .NET client and clients of RocketMQ 5";

        var hasProxy = cluster.Proxy is { } proxy && ClusterBuilder.Of(cluster).HasInModel(proxy.Resource);
        if (hasProxy) return "only clients of RocketMQ 5 work in it, at the proxy (connection property ProxyEndpoint)";
        return "no client works in it";
    }

    private static RocketMQConsumerGroupResource? PoppingGroupOf(IResource client, RocketMQClusterResource cluster) =>
        ServiceConnections.ReferencesOf(client, cluster).OfType<RocketMQConsumerGroupResource>()
            .FirstOrDefault(static group => group.Declaration.Pops == true);

    /// <summary>A container that doesn't wait for the cluster may start before the first node does.</summary>
    private static void Join(
        IDistributedApplicationBuilder app,
        ContainerResource client,
        string network,
        Func<CancellationToken, Task> prepare
    )
    {
        var isThere = false;
        app.Eventing.Subscribe<BeforeResourceStartedEvent>(client, async (_, cancellationToken) =>
        {
            try
            {
                await prepare(cancellationToken).ConfigureAwait(false);
                isThere = true;
            }
            catch (RocketMQSettingException)
            {
                // The cluster reports its own failure. The container starts without the cluster, as the rest of the application does.
            }
        });
        app.CreateResourceBuilder(client).WithContainerRuntimeArgs(context =>
        {
            if (!isThere) return;
            context.Args.Add("--network");
            context.Args.Add(network);
        });
    }

    private static void Tell(IServiceProvider services, RocketMQClusterResource cluster, IResource client, string line)
    {
        Log.NodeLine(services.GetRequiredService<ResourceLoggerService>().GetLogger(client), LogLevel.Warning, line);
        // Most containers work through the proxy.
        if (AddressesFor(client, cluster).Count > 0 && PoppingGroupOf(client, cluster) is null) cluster.Notices.Say(line);
        else cluster.Notices.Warn(line);
    }
}
