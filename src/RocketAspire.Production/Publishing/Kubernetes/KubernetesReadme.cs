using RocketAspire.Clusters.Topology;

namespace RocketAspire.Production.Publishing.Kubernetes;

internal static class KubernetesReadme
{
    public static string Write(Publication cluster, IEnumerable<IGrouping<string, NodeFile>> groups) =>
        Write(cluster.Topology, groups, cluster.Request)
        + (cluster.Setup is null ? "" : Setup)
        + $"\n## Notes\n{string.Concat(PublishReview.Notes(cluster).Select(static line => $"- {line}\n"))}";

    private const string Setup = "\n## Topics, groups and accounts\nThe Job `setup-…` creates what `topics.yml` declares; start clients "
        + "when it is complete (`kubectl wait --for=condition=complete --timeout=15m -n NAMESPACE job --all`). "
        + "Each `apply` runs it again, unless it ended in the last ten minutes. Run it again after a broker has lost "
        + "its volume.\n";

    private static string Machines(PublishRequest request) => request.SharesMachines
        ? "The pods of a group may share a machine (`--shared-machines true`), so the loss of that machine can lose their messages. "
            + "A pod of a publish without this option keeps its machine to itself until you delete that pod."
        : "Two pods of one group never share a machine, so there must be as many machines as a group has pods. "
            + "`--shared-machines true` lifts this rule.";

    private static string Outside(PublishRequest request) => request.ProxyAddress is { } host
        ? $"From outside, gRPC clients use `{host}:{ProxyFile.GrpcPort}` and others `{host}:{ProxyFile.RemotingPort}`. Point that host "
            + $"at the load balancer of the service `{KubernetesPublisher.Proxy}`."
        : "For clients outside, publish with `--proxy-address HOST`.";

    private static string Write(ClusterTopology topology, IEnumerable<IGrouping<string, NodeFile>> groups, PublishRequest request) =>
        $"""
        # {topology.ClusterName} on Kubernetes

        RocketMQ (`{request.Containers.FullImage}`) in a namespace of its own: the parts find each other by names within it.

        | set | pods |
        |---|---|
        | {KubernetesPlacement.NameServers} | {string.Join(", ", topology.NameServers.Select(n => n.Host[..n.Host.IndexOf('.', StringComparison.Ordinal)]))} |
        {string.Join("\n", groups.Select(g => $"| {g.Key} | {string.Join(", ", g.Select(n => $"{KubernetesPublisher.PodOf(n.Host)} ({n.Role})"))} |"))}

        ## First start
        ```
        kubectl create namespace {request.Namespace}
        kubectl apply -n {request.Namespace} -k .
        kubectl wait -n {request.Namespace} --for=condition=Ready pod -l 'app.kubernetes.io/component!={SetupJob.Name}' --timeout=10m
        kubectl logs -n {request.Namespace} {KubernetesPlacement.NameServers}-0
        ```
        - {Machines(request)}
        - `--claim-size` and `--claim-class` choose the volumes of new sets, and `rocketmq-record.yml` lists those of all pods. Kubernetes can't change the claims of a set, so grow a volume with `kubectl edit pvc`.
        - A broker has `{Containers.NodeMemory.OfBroker(request.Containers).Options}` and {Containers.NodeMemory.OfBroker(request.Containers).LimitMegabytes} MiB; `--heap` changes both, and `--broker-cpus` its processors.
        - A broker maps each of its files, so a machine with many topics needs `vm.max_map_count=655360`. A pod can't set it.

        ## Clients
        - In the same namespace: `{topology.NameServerList}`; from another one each name gets `.{request.Namespace}` behind it (`{topology.NameServers[0].Host}.{request.Namespace}:{topology.NameServers[0].Port}`).
        - A NetworkPolicy admits clients and Prometheus only from this namespace, and from others after `kubectl label namespace NAME {NetworkRules.LabelOf(request.Namespace)}=true`. It needs a network plugin that enforces policies.
        - Brokers tell their pods' addresses, which are reached from within Kubernetes only. {Outside(request)}
        - Dashboard, unless `--dashboard false` leaves it out: `kubectl port-forward -n {request.Namespace} service/{KubernetesPublisher.Dashboard} 8082`.

        ## Changing it
        Publish into this folder again, apply it, and run `rocketmq restart .`: it deletes one pod at a time, followers first, and waits until each has caught up. The sets have the strategy `OnDelete`, so `apply` alone restarts no name server or broker. `rocketmq verify .` compares the cluster with this folder. Disruption budgets let a drain take one pod of a group that elects, and one pod of all other groups together.

        """.ReplaceLineEndings("\n");
}
