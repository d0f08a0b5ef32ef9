using System.Collections.Concurrent;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;

#pragma warning disable ASPIREPERSISTENCE001

namespace RocketAspire.Hosting.Lifetime;

/// <summary>
/// Stops the services of the clusters that keep their data. Aspire's control plane stops all resources at once, so a consumer's last
/// commit would find no broker, and the next start would repeat its messages.
/// </summary>
/// <remarks>It follows the relationships of Aspire's model, and leaves persistent resources running.</remarks>
internal sealed class ServiceStop(ResourceCommandService commands, bool hasLeaders)
{
    /// <summary>What the control plane gives a container. A process gets less.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    /// <summary>Our leader collects offsets for 150 ms before it replicates them, and the next start may elect another node.</summary>
    private static readonly TimeSpan ReplicationDelay = TimeSpan.FromMilliseconds(500);

    // By resource id, because each replica has its own state.
    private readonly ConcurrentDictionary<string, bool> _isRunning = new(StringComparer.Ordinal);

    /// <returns>Null when the application has no such service.</returns>
    public static ServiceStop? Watch(DistributedApplicationModel model, IServiceProvider host)
    {
        var services = ServicesOf(model.Resources);
        if (services.Count == 0) return null;
        var brokers = KeptClusters(model.Resources).SelectMany(static cluster => cluster.Topology!.Brokers);
        var stop = new ServiceStop(host.GetRequiredService<ResourceCommandService>(), brokers.Any(static one => one.HasElectedMaster));
        var notifications = host.GetRequiredService<ResourceNotificationService>();
        HostTask.Start(host, "the watch of the services", async stopping =>
        {
            await foreach (var e in notifications.WatchAsync(stopping).ConfigureAwait(false))
            {
                if (services.Contains(e.Resource)) stop._isRunning[e.ResourceId] = e.Snapshot.State?.Text == KnownResourceStates.Running;
            }
        });
        return stop;
    }

    /// <summary>The programs that end with the AppHost and depend on such a cluster, also through other resources.</summary>
    public static HashSet<IResource> ServicesOf(IResourceCollection resources)
    {
        HashSet<IResource> dependent = [.. KeptClusters(resources).SelectMany(static cluster => cluster.Declared.Prepend(cluster))];
        for (var known = 0; known < dependent.Count;)
        {
            known = dependent.Count;
            dependent.UnionWith([.. resources.Where(IsRelated)]);
        }

        return [.. dependent.Where(static one => one is IResourceWithEnvironment && !Caretaker.IsOfCluster(one) && EndsWithAppHost(one))];

        bool IsRelated(IResource resource) =>
            resource.Annotations.OfType<ResourceRelationshipAnnotation>().Any(relation => dependent.Contains(relation.Resource));
    }

    /// <summary>The control plane later ends a service that this call fails to stop.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Limit);
        Task stops = Task.WhenAll(
            from service in _isRunning
            where service.Value
            select commands.ExecuteCommandAsync(service.Key, KnownResourceCommands.StopCommand, limit.Token));
        await stops.WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (hasLeaders) await Task.Delay(ReplicationDelay, cancellationToken).ConfigureAwait(false);
    }

    private static IEnumerable<RocketMQClusterResource> KeptClusters(IResourceCollection resources) =>
        resources.OfType<RocketMQClusterResource>().Where(static cluster => cluster is { IsDataTemporary: false, Topology: not null });

    /// <remarks>A resource that has the lifetime of another one counts as persistent.</remarks>
    private static bool EndsWithAppHost(IResource service)
    {
        if (service.TryGetLastAnnotation<PersistenceAnnotation>(out var persistence)) return persistence.Mode == PersistenceMode.Session;
        return service.Annotations.OfType<ContainerLifetimeAnnotation>().LastOrDefault()?.Lifetime != ContainerLifetime.Persistent;
    }
}
