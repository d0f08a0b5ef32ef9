using RocketAspire.Clusters.Engines;
using static RocketAspire.Clusters.Settings.Yaml;
using static RocketAspire.Production.Publishing.Kubernetes.PodParts;

namespace RocketAspire.Production.Publishing.Kubernetes;

/// <summary>A short-lived pod that runs one command on a volume, which it can't change.</summary>
internal static class ClaimReader
{
    public const string Name = "rocketmq-claim-reader";
    public const string Folder = "/volume";

    /// <param name="machine">The one to which the volume is attached; null: the scheduler chooses.</param>
    public static string Manifest(string claim, string image, string[] command, string? machine)
    {
        var container = Container(Name, image, null, [], [], null, null, "64Mi", "1", (Data, Folder));
        container["command"] = command;
        container["resources"] = Resources("64Mi", "10m", "250m");
        var user = Map(
            ("runAsNonRoot", true),
            ("runAsUser", RocketMQImages.UserId),
            ("runAsGroup", RocketMQImages.UserId),
            ("seccompProfile", Map(("type", "RuntimeDefault"))));
        var spec = Map(
            ("restartPolicy", "Never"),
            ("automountServiceAccountToken", false),
            ("terminationGracePeriodSeconds", 1),
            ("nodeName", machine),
            ("securityContext", user),
            ("containers", new[] { container }),
            ("volumes", new[] { Map(("name", Data), ("persistentVolumeClaim", Map(("claimName", claim), ("readOnly", true)))) }));
        return Write(Map(("apiVersion", "v1"), ("kind", "Pod"), ("metadata", Map(("name", Name))), ("spec", spec)));
    }
}
