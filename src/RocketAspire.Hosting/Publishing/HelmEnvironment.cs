using Aspire.Hosting.ApplicationModel;

namespace RocketAspire.Hosting.Publishing;

/// <summary>
/// Reads public members of Aspire's Kubernetes environment by their names, because this package doesn't reference it. A missing member
/// is a failure, because a default would send the cluster elsewhere than the services. A type that isn't public promises no member.
/// </summary>
internal static class HelmEnvironment
{
    private const string KubeConfig = "KubeConfigPath";

    /// <summary>Azure's environment gets its credentials in a step of its own, so kubectl would reach another Kubernetes.</summary>
    public static bool ReachOneKubernetes(IReadOnlyList<IResource> environments) =>
        environments.All(static one => one.GetType().Name == "KubernetesEnvironmentResource")
        && environments.DistinctBy(static one => PropertyOf(one, KubeConfig)).Count() == 1;

    /// <returns>Null when Helm uses kubectl's current context.</returns>
    public static string? KubeConfigOf(IResource environment)
    {
        var type = environment.GetType();
        if (type.IsVisible && type.GetProperty(KubeConfig)?.PropertyType != typeof(string))
            throw Missing(environment, $"{type.Name}.{KubeConfig}");
        return PropertyOf(environment, KubeConfig) as string;
    }

    /// <summary>The namespace into which Helm installs the application.</summary>
    public static async Task<string> NamespaceOfAsync(IResource environment, CancellationToken token) =>
        await AnnotatedAsync(environment, "KubernetesNamespaceAnnotation", "Namespace", token).ConfigureAwait(false) ?? "default";

    /// <returns>Null when Aspire names the release after its environment, such as <c>production</c>.</returns>
    public static Task<string?> ReleaseOfAsync(IResource environment, CancellationToken token) =>
        AnnotatedAsync(environment, "HelmReleaseNameAnnotation", "ReleaseName", token);

    private static async Task<string?> AnnotatedAsync(IResource environment, string annotation, string property, CancellationToken token)
    {
        if (environment.Annotations.LastOrDefault(one => one.GetType().Name == annotation) is not { } found)
        {
            var type = environment.GetType();
            var isKnown = !type.IsVisible || type.Assembly.GetExportedTypes().Any(one => one.Name == annotation);
            return isKnown ? null : throw Missing(environment, annotation);
        }

        var expression = PropertyOf(found, property) as IValueProvider ?? throw Missing(environment, $"{annotation}.{property}");
        return await expression.GetValueAsync(token).ConfigureAwait(false) is { Length: > 0 } value ? value : null;
    }

    private static object? PropertyOf(object owner, string name) =>
        owner.GetType().IsVisible ? owner.GetType().GetProperty(name)?.GetValue(owner) : null;

    private static RocketMQSettingException Missing(IResource environment, string member) => new(
        $"this version of Aspire has no {member}, so the target of {environment.Name} is unknown; call WithoutDeployment, and deploy "
        + "the cluster as its README.md says");
}
