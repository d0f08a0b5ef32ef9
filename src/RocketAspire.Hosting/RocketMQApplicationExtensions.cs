using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Hosting.Readiness;

namespace RocketAspire.Hosting;

/// <summary>Gives tests access to the RocketMQ clusters of a running application.</summary>
public static class RocketMQApplicationExtensions
{
    /// <summary>Returns a handle with which a test finds a cluster's leaders, stops and starts its nodes, and injects faults.</summary>
    /// <param name="name">The name that was passed to <c>AddRocketMQ</c>. Case is ignored.</param>
    /// <exception cref="ArgumentException">The application runs no cluster with this name.</exception>
    public static RocketMQClusterHandle GetRocketMQ(this DistributedApplication app, string name)
    {
        ArgumentNullException.ThrowIfNull(app);
        var clusters = app.Services.GetRequiredService<DistributedApplicationModel>().Resources.OfType<RocketMQClusterResource>()
            .Where(static cluster => cluster.HasAnnotationOfType<ClusterReadiness>()).ToList();
        var known = clusters.Count == 0 ? "none" : string.Join(", ", clusters.Select(static cluster => cluster.Name));
        return new(app.Services, clusters.Find(cluster => cluster.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
            ?? throw new ArgumentException($"the application runs no RocketMQ cluster '{name}'; it runs {known}", nameof(name)));
    }
}
