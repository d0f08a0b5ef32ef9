using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Client;

namespace RocketAspire.Hosting;

/// <summary>
/// Configures the connection to an existing cluster. Call these methods after <c>AsExisting</c>, <c>RunAsExisting</c> or
/// <c>PublishAsExisting</c>; they apply when that call does.
/// </summary>
public static class RocketMQExistingExtensions
{
    /// <summary>
    /// Sets the address of the existing cluster's proxy, which gRPC clients need. Services that reference the cluster get it as the
    /// connection property <c>ProxyEndpoint</c>. By default they get none.
    /// </summary>
    /// <param name="endpoint">A parameter with the gRPC address as <c>host:port</c>.</param>
    /// <exception cref="InvalidOperationException">No earlier call names an existing cluster.</exception>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithExistingProxy(
        this IResourceBuilder<RocketMQClusterResource> builder, IResourceBuilder<ParameterResource> endpoint)
    {
        ArgumentNullException.ThrowIfNull(endpoint);
        return Change(builder, nameof(WithExistingProxy), existing => existing with { Proxy = endpoint.Resource });
    }

    /// <summary>Makes services, the console and health checks connect to the existing cluster with TLS. TLS is off by default.</summary>
    /// <param name="trustCertPath">
    /// A PEM file of trusted root certificates. In a local run, a relative path starts in the AppHost's folder. By default the system's
    /// root certificates are trusted.
    /// </param>
    /// <param name="trustAny">True accepts any certificate without validation, as Apache's client does by default.</param>
    /// <param name="checkName">False accepts a certificate of the trusted roots that doesn't name the node's address.</param>
    /// <exception cref="ArgumentException">Both <paramref name="trustCertPath"/> and <paramref name="trustAny"/> are given.</exception>
    /// <exception cref="InvalidOperationException">No earlier call names an existing cluster.</exception>
    [AspireExport]
    public static IResourceBuilder<RocketMQClusterResource> WithExistingTls(
        this IResourceBuilder<RocketMQClusterResource> builder, string? trustCertPath = null, bool trustAny = false, bool checkName = true)
    {
        if (trustAny && trustCertPath is not null)
            throw new ArgumentException("trustAny accepts every certificate; give it or trustCertPath, not both", nameof(trustAny));
        var keys = new Dictionary<string, string> { [ConnectionKeys.UseTls] = "true" };
        if (trustAny) keys[ConnectionKeys.TlsTrustAny] = "true";
        if (!checkName) keys[ConnectionKeys.TlsCheckName] = "false";
        if (trustCertPath is not null)
        {
            keys[ConnectionKeys.TlsTrustCertPath] = ClusterBuilder.Of(builder).Runs
                ? Path.GetFullPath(trustCertPath, builder.ApplicationBuilder.AppHostDirectory)
                : trustCertPath;
        }

        return Change(builder, nameof(WithExistingTls), existing => existing with { Tls = keys });
    }

    /// <param name="isInForce">False when the call is for the other one of running and publishing.</param>
    internal static IResourceBuilder<RocketMQClusterResource> AfterExisting(
        this IResourceBuilder<RocketMQClusterResource> builder, bool isInForce) =>
        builder.WithAnnotation(new PrecedingCall(isInForce), ResourceAnnotationMutationBehavior.Replace);

    private static IResourceBuilder<RocketMQClusterResource> Change(
        IResourceBuilder<RocketMQClusterResource> builder, string call, Func<ExistingCluster, ExistingCluster> change)
    {
        if (!builder.Resource.TryGetLastAnnotation<PrecedingCall>(out var preceding))
            throw new InvalidOperationException($"call {call} after AsExisting, RunAsExisting or PublishAsExisting");
        if (!preceding.IsInForce) return builder;
        builder.Resource.Existing = change(builder.Resource.Existing!);
        ClusterBuilder.Of(builder).Plan();
        return builder;
    }

    private sealed record PrecedingCall(bool IsInForce) : IResourceAnnotation;
}
