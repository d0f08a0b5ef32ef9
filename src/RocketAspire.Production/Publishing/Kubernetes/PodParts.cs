using RocketAspire.Clusters.Engines;
using RocketAspire.Production.Publishing.Containers;
using static RocketAspire.Clusters.Settings.Yaml;

namespace RocketAspire.Production.Publishing.Kubernetes;

internal static class PodParts
{
    public const string Volume = "config";
    public const string Data = "data";

    public const string ComponentLabel = "app.kubernetes.io/component";

    public const string SecretName = "rocketmq-secrets";
    public const string TlsSecretName = "rocketmq-tls";

    public static (string, object?) FromSecret(string variable, string key) =>
        (variable, Map(("secretKeyRef", Map(("name", SecretName), ("key", key)))));

    public static IEnumerable<(string, object?)> FromSecret(IEnumerable<string> keys) => keys.Select(static key => FromSecret(key, key));

    /// <summary>The annotations by which most installations of Prometheus find a pod.</summary>
    private static Dictionary<string, object>? Scraping(int? port) =>
        port is null ? null : Map(("prometheus.io/scrape", "true"), ("prometheus.io/port", $"{port}"));

    public static Dictionary<string, object> Manifest(string apiVersion, string kind, object metadata, params (string, object?)[] spec) =>
        Map(("apiVersion", apiVersion), ("kind", kind), ("metadata", metadata), ("spec", Map(spec)));

    public static Dictionary<string, object> Metadata(string cluster, string component, string? name = null) =>
        Map(("name", name ?? component), ("labels", Labels(cluster, component)));

    public static Dictionary<string, object> Labels(string cluster, string component) => Map(
        ("app.kubernetes.io/name", "rocketmq"),
        ("app.kubernetes.io/instance", cluster),
        (ComponentLabel, component));

    /// <summary>A pod as its set makes it: without privileges, as the images' user.</summary>
    /// <param name="configMaps">What is mounted together at <see cref="ContainerFiles.ConfigFolder"/>.</param>
    /// <param name="mustSpread">Whether two such pods must not share a machine. Otherwise spreading is only preferred.</param>
    /// <param name="metricsPort">Null when it has no metrics.</param>
    public static Dictionary<string, object> Template(
        Publication cluster,
        string component,
        Dictionary<string, object> container,
        int graceSeconds,
        string[] configMaps,
        bool mustSpread,
        int? metricsPort = null
    ) =>
        Map(
            ("metadata", Map(("labels", Labels(cluster.Topology.ClusterName, component)), ("annotations", Scraping(metricsPort)))),
            (
                "spec",
                Map(
                    ("automountServiceAccountToken", false),
                    // Service links would add variables whose names collide with RocketMQ's settings.
                    ("enableServiceLinks", false),
                    (
                        "securityContext",
                        Map(
                            ("runAsNonRoot", true),
                            ("runAsUser", RocketMQImages.UserId),
                            ("runAsGroup", RocketMQImages.UserId),
                            ("fsGroup", RocketMQImages.UserId),
                            ("fsGroupChangePolicy", "OnRootMismatch"),
                            ("seccompProfile", Map(("type", "RuntimeDefault")))
                        )
                    ),
                    ("affinity", Map(("podAntiAffinity", Spread(cluster.Topology.ClusterName, component, mustSpread)))),
                    ("terminationGracePeriodSeconds", graceSeconds),
                    ("containers", new[] { container }),
                    ("volumes", configMaps.Length == 0 ? null : new[] { Projected(cluster, configMaps) })
                )
            )
        );

    public static Dictionary<string, object> Container(
        string name,
        string image,
        string[]? args,
        (string, object?)[] environment,
        (string Name, int Port)[] ports,
        object? startup,
        object? probe,
        string memory,
        string cpu,
        params (string Name, string Path)[] mounts
    ) =>
        Map(
            ("name", name),
            ("image", image),
            ("command", args is null ? null : new[] { "sh", $"{ContainerFiles.ConfigFolder}/{ContainerFiles.RunScript}" }),
            ("args", args),
            (
                "env",
                environment
                    .Where(static e => e.Item2 is not null)
                    .Select(e =>
                        e.Item2 is string value ? Map(("name", e.Item1), ("value", value)) : Map(("name", e.Item1), ("valueFrom", e.Item2))
                    )
                    .ToArray()
            ),
            ("ports", ports.Select(p => Map(("name", p.Name), ("containerPort", p.Port))).ToArray()),
            ("startupProbe", startup),
            ("readinessProbe", probe),
            ("livenessProbe", probe),
            ("resources", Resources(memory, "250m", cpu)),
            ("securityContext", Map(("allowPrivilegeEscalation", false), ("capabilities", Map(("drop", new[] { "ALL" }))))),
            (
                "volumeMounts",
                mounts.Length == 0
                    ? null
                    : mounts
                        .Select(m =>
                            m.Name == Volume
                                ? Map(("name", m.Name), ("mountPath", m.Path), ("readOnly", true))
                                : Map(("name", m.Name), ("mountPath", m.Path))
                        )
                        .ToArray()
            )
        );

    public static Dictionary<string, object> Resources(string memory, string leastCpu, string mostCpu) =>
        Map(("requests", Map(("cpu", leastCpu), ("memory", memory))), ("limits", Map(("cpu", mostCpu), ("memory", memory))));

    /// <summary>
    /// A broker with a large store recovers its log before it listens, and a kill makes it begin again. So Kubernetes gives it a day, and
    /// the limit of <c>rocketmq restart</c> decides how long a user waits.
    /// </summary>
    public static Dictionary<string, object> BrokerStartup(params (string, object?)[] check) =>
        Map([.. check, ("periodSeconds", 5), ("timeoutSeconds", 5), ("failureThreshold", 17_280)]);

    public static Dictionary<string, object> Startup(params (string, object?)[] check) =>
        Map([.. check, ("periodSeconds", 5), ("timeoutSeconds", 5), ("failureThreshold", 120)]);

    public static Dictionary<string, object> Probe(params (string, object?)[] check) =>
        Map([.. check, ("periodSeconds", 10), ("timeoutSeconds", 5), ("failureThreshold", 6)]);

    public static (string, object?) Exec(string[] command) => ("exec", Map(("command", command)));

    /// <param name="components">The sets that share the budget; none: the one of that name.</param>
    public static Dictionary<string, object> Disruption(string cluster, string name, params string[] components) =>
        Manifest("policy/v1", "PodDisruptionBudget", Metadata(cluster, name),
            ("maxUnavailable", 1),
            ("selector", components is [] ? Selector(cluster, name) : AnyOf(cluster, components)));

    public static Dictionary<string, object> AnyOf(string cluster, IEnumerable<string> components) => Map(
        ("matchLabels", Map(("app.kubernetes.io/instance", cluster))),
        ("matchExpressions", new[] { Map(("key", ComponentLabel), ("operator", "In"), ("values", components.ToArray())) }));

    public static Dictionary<string, object> Selector(string cluster, string component) => Map(("matchLabels", Labels(cluster, component)));

    public static Dictionary<string, object> ConfigMap(string cluster, string component, IEnumerable<(string Name, string Text)> files) =>
        Map(
            ("apiVersion", "v1"),
            ("kind", "ConfigMap"),
            ("metadata", Metadata(cluster, component)),
            ("data", files.ToDictionary(f => f.Name, f => (object)f.Text, StringComparer.Ordinal))
        );

    /// <param name="isHeadless">Whether each pod has a name of its own, also before it is ready, instead of one address for all.</param>
    public static Dictionary<string, object> Service(
        string cluster,
        string component,
        bool isHeadless,
        params (string Name, int Port)[] ports
    ) =>
        Manifest("v1", "Service", Metadata(cluster, component),
            ("clusterIP", isHeadless ? "None" : null),
            ("publishNotReadyAddresses", isHeadless ? true : null),
            ("selector", Labels(cluster, component)),
            ("ports", ports.Select(p => Map(("name", p.Name), ("port", p.Port), ("targetPort", p.Name))).ToArray()));

    private static Dictionary<string, object> Projected(Publication cluster, string[] configMaps)
    {
        var files = cluster.TlsFiles().Select(static file => Map(("key", file.Path.Split('/')[1]), ("path", file.Path))).ToArray();
        var sources = configMaps.Select(static name => Map(("configMap", Map(("name", name)))))
            .Concat(files.Length == 0 ? [] : [Map(("secret", Map(("name", TlsSecretName), ("items", files))))]);
        return Map(("name", Volume), ("projected", Map(("sources", sources.ToArray()))));
    }

    /// <summary>Zones are only preferred, because a cluster may have fewer zones than a group has pods.</summary>
    private static Dictionary<string, object> Spread(string cluster, string component, bool must)
    {
        const string Machine = "kubernetes.io/hostname", Zone = "topology.kubernetes.io/zone";
        return Map(
            ("requiredDuringSchedulingIgnoredDuringExecution", must ? new[] { Term(Machine) } : null),
            ("preferredDuringSchedulingIgnoredDuringExecution",
                (must ? [Zone] : new[] { Machine, Zone }).Select(key => Map(("weight", 100), ("podAffinityTerm", Term(key)))).ToArray()));

        Dictionary<string, object> Term(string key) => Map(("labelSelector", Selector(cluster, component)), ("topologyKey", key));
    }
}
