using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Production.Programs;
using RocketAspire.Production.Targets.Kubernetes;
using YamlDotNet.Serialization;
using static RocketAspire.Hosting.Tests.Publishing.TestDeployment;

namespace RocketAspire.Hosting.Tests.Publishing;

/// <summary>Answers for kubectl. It keeps the applied objects, and makes the pods and claims of sets. A failed wait takes 5 s.</summary>
internal sealed class FakeKubernetes : TimeProvider, IDisposable
{
    private static readonly IDeserializer Yaml = new DeserializerBuilder().WithAttemptingUnquotedStringTypeDeserialization().Build();

    private readonly Dictionary<string, List<JsonNode>> _objects = [];
    private string _namespace = "";

    public FakeKubernetes() => Deployment = new(static () => new KubernetesEnvironmentResource(), Answer)
    {
        Shape = cluster =>
        {
            cluster.ApplicationBuilder.Services.AddSingleton<TimeProvider>(this);
            Shape(cluster);
        },
    };

    public TestDeployment Deployment { get; }

    public Action<IResourceBuilder<RocketMQClusterResource>> Shape { get; set; } = static _ => { };

    /// <summary>Comes before the usual answer, unless it returns null.</summary>
    public Func<string, ProgramAnswer?> Override { get; set; } = static _ => null;

    /// <summary>The status of an object in trouble, as YAML; null for all others.</summary>
    public Func<KubernetesObject, string?> Trouble { get; set; } = static _ => null;

    /// <summary>Lines of an object's name, a reason and a message.</summary>
    public string Events { get; set; } = "";

    public ProgramAnswer Store { get; set; } = Says("no-messages\n");

    public ProgramAnswer Log { get; set; } = Says("done\n");

    /// <summary>The volume that each new claim names.</summary>
    public string? Volume { get; set; }

    public long Seconds { get; private set; }

    /// <summary>The manifests of <c>kubectl create</c>.</summary>
    public List<string> Created { get; } = [];

    public IEnumerable<string> Changes => Deployment.Calls.Where(static call => !call.Contains(" get ", StringComparison.Ordinal));

    public static string Unschedulable(string message) =>
        $$"""{phase: Pending, conditions: [{type: PodScheduled, reason: Unschedulable, message: "{{message}}"}]}""";

    public override long GetTimestamp() => Seconds * TimestampFrequency;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        Seconds += (long)dueTime.TotalSeconds;
        return base.CreateTimer(callback, state, TimeSpan.Zero, period);
    }

    public async Task InstallAsync(string? release)
    {
        UseHelm("shop", release);
        await Deployment.DeploysAsync();
        Add("shop", $$"""
            kind: Deployment
            metadata:
              name: shop-deployment
              labels: {app.kubernetes.io/managed-by: Helm, app.kubernetes.io/component: shop}
              annotations: {meta.helm.sh/release-name: {{release ?? "production"}} }
            spec: {replicas: 1}
            """);
    }

    public void UseHelm(string space, string? release, string file = "own.conf") => Deployment.Environment = () =>
    {
        var environment = new PublicHelm.KubernetesEnvironmentResource { KubeConfigPath = file };
        environment.Annotations.Add(new PublicHelm.KubernetesNamespaceAnnotation(ReferenceExpression.Create($"{space}")));
        if (release is not null)
            environment.Annotations.Add(new PublicHelm.HelmReleaseNameAnnotation(ReferenceExpression.Create($"{release}")));
        return environment;
    };

    public void Dispose() => Deployment.Dispose();

    public void Add(string space, string yaml) => Put(space, Parse(yaml));

    public List<KubernetesObject> All(string kind, string space = "rocketmq") =>
        [.. In(space).Select(static one => new KubernetesObject(one)).Where(one => one.Kind == kind).OrderBy(static one => one.Name)];

    public ProgramAnswer Answer(string call)
    {
        if (Override(call) is { } given) return given;
        List<string> words = [.. call.Replace(" in (", "=(").Replace("my files", "files").Split(' ').Skip(1)];
        Take("--kubeconfig");
        _namespace = Take("-n") ?? "";
        var (selector, format, field) = (Take("-l"), Take("-o"), Take("--field-selector"));
        if (words[1].StartsWith("namespace", StringComparison.Ordinal)) _namespace = "";
        Reconcile();
        switch (words)
        {
            case ["get", "events", ..]: return Says(Events);
            case ["get", "pods", ..] when format != "json": return Says(string.Join('\n', Find(["pods"], selector).Select(Scheduling)));
            case ["get", _, var second, ..] when second.Contains('/'):
                return Says(JsonSerializer.Serialize(new { items = words[1..^1].SelectMany(name => Find([name], null)) }));
            case ["get", var what, ..]:
                var found = Find(words[1..], selector);
                var isOne = what.Contains('/') || what is "secret" or "namespace";
                return Says(isOne ? $"{found.FirstOrDefault()}" : JsonSerializer.Serialize(new { items = found }));
            case ["exec", ..]: return Store;
            case ["logs", "pod/rocketmq-claim-reader", ..]: return Says(Store.Output);
            case ["logs", ..]: return Log;
            case ["wait" or "rollout", ..]: return Wait(call);
            case ["delete", ..]:
                var gone = Find(words[1..], selector).FindAll(one => field is null || new KubernetesObject(one).Phase == "Pending");
                In(_namespace).RemoveAll(gone.Contains);
                return Says();
            default:
                Change(words, selector);
                return Says();
        }

        string? Take(string option)
        {
            var at = words.IndexOf(option);
            if (at < 0) return null;
            var value = words[at + 1];
            words.RemoveRange(at, 2);
            return value;
        }
    }

    private static JsonNode Parse(string yaml) => JsonSerializer.SerializeToNode(Yaml.Deserialize<object>(yaml))!;

    private static string Scheduling(JsonNode pod) =>
        $"{pod["metadata"]!["name"]} {pod["status"]!["conditions"]?[0]!["reason"]} {pod["status"]!["conditions"]?[0]!["message"]}";

    private static bool Matches(JsonNode node, string? selector)
    {
        var (one, parts) = (new KubernetesObject(node), selector?.Split("=(") ?? []);
        if (parts is [_, var components] && !components.TrimEnd(')').Split(',').Contains(one.Component)) return false;
        return parts is [] || parts[0].Split(',').All(term => term.Split('=') switch
        {
            [[.. var key, '!'], var value] => one.Label(key) != value,
            [var key, var value] => one.Label(key) == value,
            _ => one.Label(term.TrimStart('!')).Length == 0 == term.StartsWith('!'),
        });
    }

    private void Change(List<string> words, string? selector)
    {
        switch (words)
        {
            case ["apply", "-k", ..]:
                var folder = string.Join(' ', words[2..]);
                Apply(folder.StartsWith("OUT", StringComparison.Ordinal) ? Deployment.ClusterFolder + folder[3..] : folder, selector);
                break;
            case ["create", "namespace", var name]:
                Add("", $"{{kind: Namespace, metadata: {{name: {name}, labels: {{}}, annotations: {{}} }} }}");
                break;
            case ["create", "-f", ..]:
                Created.Add(File.ReadAllText(string.Join(' ', words[2..])));
                Add(_namespace, Created[^1]);
                break;
            case [var verb, "--overwrite", "namespace", var name, var pair]:
                var metadata = Find(["namespace", name], null).Single()["metadata"]!;
                metadata[verb == "label" ? "labels" : "annotations"]![pair.Split('=')[0]] = pair.Split('=')[1];
                break;
            case ["scale", var set, var count]:
                Find([set], null).Single()["spec"]!["replicas"] = long.Parse(count.Split('=')[1], CultureInfo.InvariantCulture);
                break;
        }
    }

    private void Apply(string folder, string? selector)
    {
        var documents = Directory.GetFiles(folder, "*.yaml").SelectMany(static file => File.ReadAllText(file).Split("\n---\n"));
        foreach (var one in documents.Select(Parse).Where(one => one["metadata"] is not null && Matches(one, selector)))
            Put(_namespace, one);
        var secrets = Path.Combine(folder, "secrets.env");
        if (!File.Exists(secrets)) return;
        var data = File.ReadLines(secrets).Where(static line => !line.StartsWith('#')).Select(static line => line.Split('=', 2))
            .ToDictionary(static pair => pair[0], static pair => Encoding.UTF8.GetBytes(pair[1]));
        Put(_namespace, JsonSerializer.SerializeToNode(new { kind = "Secret", metadata = new { name = "rocketmq-secrets" }, data })!);
    }

    private ProgramAnswer Wait(string call)
    {
        var needed = In(_namespace).Select(static one => new KubernetesObject(one))
            .Where(one => one.Component != "dashboard" && one.Component == "proxy" == call.Contains("rollout"));
        if (call.Contains("observedGeneration") || call.Contains("reader") || needed.All(one => Trouble(one) is null)) return Says();
        Seconds += 5;
        return new(1, "", "error: timed out waiting for the condition");
    }

    private void Reconcile()
    {
        foreach (var set in Find(["statefulsets"], null))
        {
            for (var index = 0; index < (long)set["spec"]!["replicas"]!; index++) AddPod(set, $"{set["metadata"]!["name"]}-{index}");
        }

        foreach (var node in Find(["statefulsets,pods,persistentvolumeclaims,jobs,deployments"], null))
        {
            var one = new KubernetesObject(node);
            var status = Trouble(one) ?? one.Kind switch
            {
                "Pod" => "{phase: Running, conditions: [{type: Ready, status: 'True'}], "
                    + $"containerStatuses: [{{name: '{one.Container["name"].Text}', state: {{running: {{}} }} }}]}}",
                "StatefulSet" => $"{{replicas: {one["spec", "replicas"].Text}, updateRevision: {TemplateOf(node)}}}",
                _ => "{phase: Bound, active: 1}",
            };
            node["status"] = Parse(status);
            if (one.IsNode && one.Phase != "Pending") node["status"]!["podIP"] = "10.0.0.1";
            if (one.IsNode && !status.Contains("Unschedulable")) node["spec"]!["nodeName"] = "machine";
        }
    }

    private static string TemplateOf(JsonNode set) => $"t{set["spec"]!["template"]!.ToJsonString().GetHashCode():x}";

    private void AddPod(JsonNode set, string name)
    {
        if (Find(["pod", name], null).Count > 0) return;
        var pod = set["spec"]!["template"]!.DeepClone();
        var labels = pod["metadata"]!["labels"]!;
        Add(_namespace, $"{{kind: PersistentVolumeClaim, metadata: {{name: data-{name}, labels: {labels.ToJsonString()} }}, "
            + $"spec: {{ {(Volume is null ? "" : "volumeName: " + Volume)} }} }}");
        (pod["kind"], pod["metadata"]!["name"]) = ("Pod", name);
        (labels["statefulset.kubernetes.io/pod-name"], labels["controller-revision-hash"]) = (name, TemplateOf(set));
        pod["spec"]!["volumes"] = Parse($"[persistentVolumeClaim: {{claimName: data-{name}}}]");
        Put(_namespace, pod);
    }

    private List<JsonNode> Find(List<string> words, string? selector)
    {
        var parts = words.Where(static word => !word.StartsWith('-')).SelectMany(static word => word.Split('/')).ToList();
        var kinds = parts[0].Split(',').Select(static kind => kind.TrimEnd('s')).ToList();
        return In(_namespace).FindAll(one => kinds.Contains($"{one["kind"]}", StringComparer.OrdinalIgnoreCase)
            && (parts.Count == 1 || parts.Contains($"{one["metadata"]!["name"]}")) && Matches(one, selector));
    }

    private void Put(string space, JsonNode node)
    {
        var added = new KubernetesObject(node);
        node["metadata"]!["uid"] = added.Name;
        In(space).RemoveAll(one => new KubernetesObject(one) is var other && (other.Kind, other.Name) == (added.Kind, added.Name));
        In(space).Add(node);
    }

    private List<JsonNode> In(string space)
    {
        _objects.TryAdd(space, []);
        return _objects[space];
    }
}
