using System.Diagnostics;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Hosting.Readiness;

namespace RocketAspire.Hosting;

/// <summary>Gives tests access to the RocketMQ clusters of a running application.</summary>
public static class RocketMQApplicationExtensions
{
    /// <summary>Returns the handle of the application's only cluster.</summary>
    /// <exception cref="InvalidOperationException">The application runs no cluster, or several.</exception>
    public static RocketMQClusterHandle GetRocketMQ(this DistributedApplication app) => ClustersOf(app) switch
    {
        [var only] => app.GetRocketMQ(only.Name),
        [] => throw new InvalidOperationException("the application runs no RocketMQ cluster"),
        var all => throw new InvalidOperationException($"the application runs the RocketMQ clusters {NamesOf(all)}; pass one of the names"),
    };

    /// <summary>Returns a handle with which a test holds outages, controls a cluster's nodes, and waits for its messages.</summary>
    /// <param name="name">The name that was passed to <c>AddRocketMQ</c>. Case is ignored.</param>
    /// <exception cref="ArgumentException">The application runs no cluster with this name.</exception>
    public static RocketMQClusterHandle GetRocketMQ(this DistributedApplication app, string name)
    {
        var clusters = ClustersOf(app);
        var found = clusters.Find(cluster => cluster.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
            ?? throw new ArgumentException($"the application runs no RocketMQ cluster '{name}'; it runs {NamesOf(clusters)}", nameof(name));
        return new(app.Services, found) { IsDebugged = static () => Debugger.IsAttached };
    }

    private static List<RocketMQClusterResource> ClustersOf(DistributedApplication app)
    {
        ArgumentNullException.ThrowIfNull(app);
        return [.. app.Services.GetRequiredService<DistributedApplicationModel>().Resources.OfType<RocketMQClusterResource>()
            .Where(static cluster => cluster.HasAnnotationOfType<ClusterReadiness>())];
    }

    private static string NamesOf(List<RocketMQClusterResource> clusters) =>
        clusters.Count == 0 ? "none" : string.Join(", ", clusters.Select(static cluster => cluster.Name));
}
