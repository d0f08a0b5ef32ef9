namespace RocketAspire.Hosting.Tests.Publishing;

/// <summary>Called as the one in Aspire.Hosting.Docker: a cluster knows its application's environment by the type's name.</summary>
internal sealed class DockerComposeEnvironmentResource() : Resource("env"), IComputeEnvironmentResource;

/// <summary>Called as the one in Aspire.Hosting.Kubernetes.</summary>
internal sealed class KubernetesEnvironmentResource() : Resource("env"), IComputeEnvironmentResource;

/// <summary>One that runs no clusters.</summary>
internal sealed class AzureContainerAppEnvironmentResource() : Resource("env"), IComputeEnvironmentResource;

/// <summary>The public members of Aspire.Hosting.Kubernetes 13.6 that a deployment reads.</summary>
public static class PublicHelm
{
    public sealed class KubernetesEnvironmentResource() : Resource("env"), IComputeEnvironmentResource
    {
        public string? KubeConfigPath { get; init; }
    }

    public sealed record KubernetesNamespaceAnnotation(ReferenceExpression Namespace) : IResourceAnnotation;

    public sealed record HelmReleaseNameAnnotation(ReferenceExpression ReleaseName) : IResourceAnnotation;
}

/// <summary>A version of that package without these members.</summary>
public static class RenamedHelm
{
    public sealed class KubernetesEnvironmentResource() : Resource("env"), IComputeEnvironmentResource;

    public sealed class KubernetesNamespaceAnnotation : IResourceAnnotation;
}
