using System.Security.Cryptography;
using System.Text;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing.Containers;
using static RocketAspire.Clusters.Settings.Yaml;
using static RocketAspire.Production.Publishing.Kubernetes.PodParts;

namespace RocketAspire.Production.Publishing.Kubernetes;

/// <summary>A deployment's Job keeps old permissions until the services are replaced, whereas an apply by hand must remove them.</summary>
internal sealed class SetupJob(Publication publication, string script)
{
    public const string Name = "setup";

    /// <summary>A deployment runs its own Job, so whatever it leaves behind, an <c>apply</c> by hand runs the whole set-up.</summary>
    public const string NameInDeployment = Name + "-deployment";

    /// <summary>Only the folder's Job has this label, by which a deployment leaves it out.</summary>
    public const string FolderLabel = "rocketaspire.by-hand";

    /// <summary>Kubernetes then removes a finished Job, so that the next <c>apply</c> runs it again.</summary>
    private const int KeptSeconds = 600;

    private string Cluster => publication.Topology.ClusterName;

    public Dictionary<string, object>[] OfFolder()
    {
        var template = PodWith([]);
        // A Job can't change, so other declarations or secrets give another Job.
        var content = Write(template) + script + publication.Secrets.FileFor(PublishTarget.Kubernetes).Text;
        var name = $"{Name}-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(content)), 0, 4)}";
        var labels = Labels(Cluster, Name);
        labels[FolderLabel] = "true";
        return [ConfigMap(Cluster, Name, [(SetupScript.Name, script)]), Job(Map(("name", name), ("labels", labels)), template)];
    }

    /// <returns>A manifest that needs the folder's ConfigMaps and Secrets.</returns>
    public string OfDeployment((string, object?)[] variables) => Write(Job(Metadata(Cluster, Name, NameInDeployment), PodWith(variables)));

    private static Dictionary<string, object> Job(Dictionary<string, object> metadata, Dictionary<string, object> template) =>
        Manifest("batch/v1", "Job", metadata,
            ("backoffLimit", 4),
            ("ttlSecondsAfterFinished", KeptSeconds),
            ("template", template));

    private Dictionary<string, object> PodWith((string, object?)[] variables)
    {
        var secrets = FromSecret(publication.Secrets.All.Select(static pair => pair.Name));
        var container = Container(
            Name, publication.Request.Containers.FullImage, null, [.. secrets, .. variables],
            [], null, null, "1Gi", "1", (Volume, ContainerFiles.ConfigFolder));
        container["command"] = new[] { "sh", $"{ContainerFiles.ConfigFolder}/{SetupScript.Name}" };
        var template = Template(publication, Name, container, 5, [Name, KubernetesPublisher.Scripts], mustSpread: false);
        ((Dictionary<string, object>)template["spec"])["restartPolicy"] = "Never";
        return template;
    }
}
