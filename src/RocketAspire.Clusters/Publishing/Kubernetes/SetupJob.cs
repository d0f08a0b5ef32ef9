using System.Security.Cryptography;
using System.Text;
using RocketAspire.Clusters.Publishing.Containers;
using RocketAspire.Hosting.Publishing;
using static RocketAspire.Clusters.Publishing.Kubernetes.PodParts;
using static RocketAspire.Clusters.Settings.Yaml;

namespace RocketAspire.Clusters.Publishing.Kubernetes;

/// <summary>The Job that creates the declared topics, groups and users.</summary>
internal static class SetupJob
{
    public const string Name = "setup";

    /// <summary>Kubernetes then removes a finished Job, so that the next <c>apply</c> runs it again.</summary>
    private const int KeptSeconds = 600;

    public static Dictionary<string, object>[] Of(Publication publication, string script)
    {
        var cluster = publication.Topology.ClusterName;
        var container = Container(
            Name, publication.Request.Containers.FullImage, null, [.. FromSecret(publication.Secrets.All.Select(static pair => pair.Name))],
            [], null, null, "1Gi", "1", (Volume, ContainerFiles.ConfigFolder));
        container["command"] = new[] { "sh", $"{ContainerFiles.ConfigFolder}/{SetupScript.Name}" };
        var template = Template(publication, Name, container, 5, [Name, KubernetesPublisher.Scripts], mustSpread: false);
        ((Dictionary<string, object>)template["spec"])["restartPolicy"] = "Never";
        // A Job can't change, so other declarations or secrets give another Job.
        var content = Write(template) + script + publication.Secrets.FileFor(PublishTarget.Kubernetes).Text;
        var name = $"{Name}-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(content)), 0, 4)}";
        return
        [
            ConfigMap(cluster, Name, [(SetupScript.Name, script)]),
            Map(
                ("apiVersion", "batch/v1"),
                ("kind", "Job"),
                ("metadata", Metadata(cluster, Name, name)),
                ("spec", Map(("backoffLimit", 4), ("ttlSecondsAfterFinished", KeptSeconds), ("template", template)))),
        ];
    }
}
