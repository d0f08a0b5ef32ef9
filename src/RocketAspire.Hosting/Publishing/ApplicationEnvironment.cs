using Aspire.Hosting.ApplicationModel;

namespace RocketAspire.Hosting.Publishing;

internal static class ApplicationEnvironment
{
    /// <returns>Null when the AppHost names no environment, several kinds, or one that can't run a cluster.</returns>
    public static PublishTarget? Of(DistributedApplicationModel model)
    {
        var kinds = model.Resources.OfType<IComputeEnvironmentResource>().Select(e => KindOf(e.GetType().Name)).Distinct().ToList();
        return kinds.Count == 1 ? kinds[0] : null;
    }

    // Compares type names, because this package doesn't reference the environments' packages. Azure's type also contains "Kubernetes".
    private static PublishTarget? KindOf(string type) =>
        type.Contains("Kubernetes", StringComparison.Ordinal) ? PublishTarget.Kubernetes
        : type.Contains("DockerCompose", StringComparison.Ordinal) ? PublishTarget.Compose
        : null;
}
