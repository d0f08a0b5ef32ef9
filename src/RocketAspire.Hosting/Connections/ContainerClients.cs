using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RocketAspire.Hosting.Connections;

/// <summary>
/// Containers of the application that refer to a cluster. Name servers and brokers tell each client the same addresses, and those must lead
/// to them from inside a container, too.
/// </summary>
internal static class ContainerClients
{
    /// <param name="network">Returns the network that the containers must join; null when there is none.</param>
    /// <param name="prepare">Makes what the cluster's nodes need on this machine, that network included.</param>
    public static void Attach(
        IResourceBuilder<RocketMQClusterResource> cluster,
        Func<string?> network,
        Func<CancellationToken, Task> prepare
    )
    {
        var app = cluster.ApplicationBuilder;
        app.Eventing.Subscribe<BeforeStartEvent>((e, _) =>
        {
            foreach (var client in ServiceConnections.ServicesOf(app, cluster.Resource).OfType<ContainerResource>())
            {
                if (network() is { } name) Join(app, client, name, prepare);
                else if (Obstacle(client, cluster.Resource) is { } obstacle) Tell(e.Services, cluster.Resource, client, obstacle);
            }

            return Task.CompletedTask;
        });
    }

    /// <summary>Whether the brokers tell clients an address that means the container itself.</summary>
    public static bool MissesBrokers(IResource client, RocketMQClusterResource cluster) => client is ContainerResource
        && cluster.Nodes.FirstOrDefault(static n => !n.IsNameServer) is { } broker && !ConnectionExpressions.LeadsEverywhere(broker.Address);

    /// <summary>The address that a container gets in the place of the name servers; null when it needs none, or there is none.</summary>
    public static ReferenceExpression? ProxyFor(IResource client, RocketMQClusterResource cluster) => MissesBrokers(client, cluster)
        ? ConnectionExpressions.Properties(cluster).FirstOrDefault(static p => p.Key == ConnectionExpressions.ProxyRemotingEndpoint).Value
        : null;

    /// <summary>Explains why clients in a container can't reach the cluster, and the remedy; null when they can.</summary>
    internal static string? Obstacle(IResource client, RocketMQClusterResource cluster) =>
        !MissesBrokers(client, cluster) || ProxyFor(client, cluster) is not null ? null
        : $"{client.Name} is a container, and the brokers of {cluster.Name} tell clients a loopback address, which is the container itself "
            + (ConnectionExpressions.Properties(cluster).Any(static p => p.Key == ConnectionExpressions.ProxyEndpoint)
                ? "there: only clients of RocketMQ 5 work in it, at the proxy (connection property ProxyEndpoint)"
                : "there: no client works in it")
            + "; to let all clients connect, start the AppHost with --host and an address of this machine that containers reach";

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
        cluster.Notices.Warn(line);
    }
}
