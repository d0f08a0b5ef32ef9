using System.Text.Json.Nodes;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Kubernetes;

namespace RocketAspire.Production.Targets.Kubernetes;

/// <summary>An object as kubectl prints it in JSON, or a part of one. Each part that it lacks is empty.</summary>
internal sealed class KubernetesObject(JsonNode? node)
{
    public bool Exists => node is not null;

    public string Text => node?.ToString() ?? "";

    public long Number => node?.GetValue<long>() ?? 0;

    public IEnumerable<KubernetesObject> Items => (node as JsonArray ?? []).Select(static item => new KubernetesObject(item));

    public IEnumerable<(string Key, string Value)> Pairs => (node as JsonObject ?? []).Select(static pair => (pair.Key, $"{pair.Value}"));

    public string Kind => this["kind"].Text;

    public string Name => this["metadata", "name"].Text;

    public string Id => this["metadata", "uid"].Text;

    public string Phase => this["status", "phase"].Text;

    public string Component => Label(PodParts.ComponentLabel);

    public bool IsOfCluster => Label("app.kubernetes.io/name") == "rocketmq";

    public bool IsClaim => Kind == "PersistentVolumeClaim";

    public bool IsNodeSet => Kind == "StatefulSet" && IsOfCluster;

    public bool IsNode => Kind == "Pod" && IsOfCluster && Label("statefulset.kubernetes.io/pod-name").Length > 0;

    public bool IsOfNameServers => Component == KubernetesPlacement.NameServers;

    /// <summary>Null until the pod is scheduled.</summary>
    public string? Machine => this["spec", "nodeName"] is { Exists: true } name ? name.Text : null;

    public bool IsLeaving => this["metadata", "deletionTimestamp"].Exists;

    public bool IsReady => Condition("Ready").Exists;

    public IEnumerable<KubernetesObject> States =>
        this["status", "initContainerStatuses"].Items.Concat(this["status", "containerStatuses"].Items);

    /// <summary>The container of a pod that runs RocketMQ. A service mesh may add others before it.</summary>
    public KubernetesObject Container => First(this["spec", "containers"].Items.Where(static one => one.RevisionVariable.Exists));

    public string Revision => Container.RevisionVariable["value"].Text;

    public IEnumerable<string> Claims =>
        this["spec", "volumes"].Items.Select(static volume => volume["persistentVolumeClaim", "claimName"].Text);

    private KubernetesObject RevisionVariable => this["env"].Named(Publication.RevisionVariable);

    public KubernetesObject this[params string[] path] => new(path.Aggregate(node, static (part, key) => (part as JsonObject)?[key]));

    public static KubernetesObject Parse(string json) => new(string.IsNullOrWhiteSpace(json) ? null : JsonNode.Parse(json));

    public string Label(string key) => this["metadata", "labels", key].Text;

    public string? Annotation(string key) => this["metadata", "annotations", key].Text is { Length: > 0 } value ? value : null;

    public KubernetesObject Named(string name) => First(Items.Where(item => item["name"].Text == name));

    /// <summary>Empty unless the condition is true.</summary>
    public KubernetesObject Condition(string type) =>
        First(this["status", "conditions"].Items.Where(one => one["type"].Text == type && one["status"].Text == "True"));

    private static KubernetesObject First(IEnumerable<KubernetesObject> items) => items.FirstOrDefault() ?? new(null);
}
