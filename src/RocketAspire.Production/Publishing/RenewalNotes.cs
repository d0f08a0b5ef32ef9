using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing.Accounts;
using RocketAspire.Production.Publishing.Containers;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing;

internal static class RenewalNotes
{
    private const string NoRestart = "no node must restart";
    private const string Restarts = "must restart: ";
    private const string NotCompared = "the secrets were not compared with the running ones";

    /// <param name="plan">With the settings of the user only.</param>
    public static IEnumerable<string> Of(Publication cluster, ClusterPlan plan, IReadOnlyList<PublishedFile> files)
    {
        if (cluster.Request.Former.Record is not { } old)
        {
            return
            [
                "the folder has no earlier publish, so nothing was compared; if this cluster runs already, publish into the folder that "
                    + "it was deployed from, or run rocketmq adopt",
            ];
        }

        var restarts = RecordChanges.ToRestart(old, cluster.Record).ToList();
        var chosen = plan.Settings.Select(static setting => setting.Key).ToHashSet(StringComparer.Ordinal);
        List<string> changes =
        [
            .. cluster.Request.ReplacedHosts.Select(static pair => $"the nodes of {pair.Key} move to {pair.Value}"),
            .. AfterAdoption(cluster, old), .. RecordChanges.Between(old, cluster.Record, chosen), .. Declarations(cluster, files),
            .. AccountNotes.Changes(cluster),
            .. Secrets(cluster, old),
        ];
        // Heaps, processors and certificates are only in the revision.
        if (changes.Count == 0 && restarts.Count > 0) changes.Add("start scripts, memory, certificates or the accounts of nodes");
        return
        [
            .. changes.Select(static line => "changes: " + line).DefaultIfEmpty("nothing changes since the last publish"),
            .. Kept(cluster, old),
            .. KeptRetention(cluster, plan),
            .. HostReplacement.Notes(cluster.Record, cluster.Request.ReplacedHosts),
            .. ReleaseChange.Notes(old, cluster),
            restarts.Count == 0 ? NoRestart : Restarts + string.Join(", ", restarts),
        ];
    }

    public static bool IsAboutRunningNodes(string note) =>
        note == NoRestart || note.StartsWith(Restarts, StringComparison.Ordinal) || note.EndsWith(NotCompared, StringComparison.Ordinal);

    public static string NextStep(Publication cluster)
    {
        var (old, now) = (cluster.Request.Former.Record!, cluster.Record);
        const string Restart = "rocketmq restart {folder}, ", Verify = "then rocketmq verify {folder}";
        var newHosts = string.Join(' ', cluster.Request.ReplacedHosts.Values);
        var onHosts = newHosts.Length == 0 ? Restart : $"rocketmq recover {{folder}} {newHosts}, ";
        const string Compose = "docker compose -f {folder}/docker-compose.yml";
        // Restarted nodes sign with the new account, so the others must know it first.
        var isRotated = now.RotatesSecret && cluster.Setup is not null;
        return now.Target switch
        {
            PublishTarget.Hosts => ReleaseChange.InstallStep(old, now) + string.Concat(StopsOnHosts(old, now))
                + (isRotated ? "setup.sh on one host, " : "") + onHosts + (cluster.Setup is null ? "" : "setup.sh on one host, ") + Verify,
            PublishTarget.Compose => (isRotated ? Compose + " run --rm --no-deps setup, " : "") + Restart
                + OtherServices(cluster, Compose) + Up(cluster, Compose, " --no-recreate --remove-orphans") + ", " + Verify,
            _ => $"kubectl apply -n {now.Project} -k {{folder}}, " + Deletion(old, now)
                + (isRotated ? "wait for the set-up Job, " : "") + Restart + (isRotated ? "delete the Job and apply again, " : "") + Verify,
        };
    }

    /// <summary><c>up --wait</c> takes the end of the set-up for a failure, unless a proxy or a dashboard waits for that end.</summary>
    public static string Up(Publication cluster, string compose, string options)
    {
        var up = $"{compose} up -d --wait{options}";
        if (cluster.Setup is null || cluster.HasProxy || cluster.Request.HasDashboard) return up;
        return $"{up} {string.Join(' ', cluster.Nodes.Select(static node => node.Name))}, {compose} run --rm --no-deps setup";
    }

    /// <summary>The start scripts of a publish replace those that were written by hand.</summary>
    private static IEnumerable<string> AfterAdoption(Publication cluster, ClusterRecord old)
    {
        if (!cluster.Request.Former.IsAdopted) yield break;
        var heaps = cluster.Request.Containers;
        yield return $"heap of brokers: {old.Heap ?? "not known"} → {NodeMemory.OfBrokerOnHost(heaps)}";
        yield return $"heap of name servers: not known → {NodeMemory.OfNameServerOnHost(heaps)}";
    }

    /// <summary>
    /// Compose before 2.35 takes each container that <c>restart</c> has made for outdated, so a plain <c>up</c> would recreate all nodes at
    /// once (docker/compose issue 12069). The last <c>up</c> therefore recreates nothing, and this one renews the other services.
    /// </summary>
    private static string OtherServices(Publication cluster, string compose)
    {
        // The former container of the preparation would write the dashboard's former password.
        string?[] services = ["prepare", cluster.Setup is null ? null : "setup", cluster.Record.HasDashboard ? "dashboard" : null];
        return $"{compose} up -d --no-deps {string.Join(' ', services.OfType<string>())}, ";
    }

    /// <summary>Only a host that still has a folder learns which of its nodes are retired.</summary>
    private static IEnumerable<string> StopsOnHosts(ClusterRecord old, ClusterRecord now) =>
        from node in old.Active.Where(node => now.Active.All(one => (one.Name, one.Host) != (node.Name, node.Host)))
            .Select(static node => (node.Name, node.Host))
            .Concat(old.Proxies.Except(now.Proxies).Select(static proxy => (Name: "proxy", Host: proxy.Split(':')[0])))
        let hasScript = now.Find(node.Name)?.IsRetired == true && now.Active.Any(one => one.Host == node.Host)
        select $"{(hasScript ? "stop.sh " : "systemctl disable --now rocketmq-")}{node.Name} on {node.Host}, ";

    /// <summary><c>kubectl apply</c> deletes nothing. The claims stay.</summary>
    private static string Deletion(ClusterRecord old, ClusterRecord now)
    {
        var gone = PartsOf(old).Except(PartsOf(now)).ToList();
        return gone.Count == 0 ? ""
            : $"kubectl delete -n {now.Project} statefulset,deployment,service,configmap,pdb {string.Join(' ', gone)} --ignore-not-found, ";

        static IEnumerable<string> PartsOf(ClusterRecord record) => record.Active.Select(static node => node.Group)
            .Append(record.HasDashboard ? "dashboard" : null).Append(record.Proxies.Count > 0 ? "proxy" : null).OfType<string>();
    }

    private static bool IsChanged(Publication cluster, string variable) =>
        cluster.Secrets.All.Any(pair => pair.Name == variable && cluster.Request.Former.HasOther(pair));

    private static IEnumerable<string> Declarations(Publication cluster, IReadOnlyList<PublishedFile> files) =>
        files.FirstOrDefault(static file => file.Path == Publication.TopicsName)?.Text != cluster.Request.Former.TextOf(
            Publication.TopicsName)
            ? [$"the topics, groups or accounts of {Publication.TopicsName}; the brokers keep each topic and group that it lacks"]
            : [];

    private static IEnumerable<string> Secrets(Publication cluster, ClusterRecord old)
    {
        if (old.Secrets.Contains(PublishedSecrets.SecretVariable) && cluster.Secrets.Nodes is null)
            yield return "ALL ACCOUNTS ARE REMOVED";
        string[] derived = [PublishedSecrets.KeyVariable, PublishedSecrets.FormerKeyVariable, PublishedSecrets.FormerSecretVariable];
        foreach (var name in cluster.Record.Secrets.Except(derived).Where(name => IsChanged(cluster, name)))
            yield return $"the secret {name}; each program that uses it needs the new value";
    }

    private static IEnumerable<string> KeptRetention(Publication cluster, ClusterPlan plan) =>
        from setting in cluster.Plan.Settings.Except(plan.Settings)
        where Retention.Keys.Contains(setting.Key)
        group setting.Broker by (setting.Key, setting.Value) into nodes
        select $"{string.Join(", ", nodes)} keep {nodes.Key.Key}={nodes.Key.Value}; to delete messages earlier, set the new value";

    /// <summary>What the user asked for and only new nodes get, and what needs care.</summary>
    private static IEnumerable<string> Kept(Publication cluster, ClusterRecord old)
    {
        var (request, now) = (cluster.Request, cluster.Record);
        foreach (var host in now.Hosts.Where(host => now.Active.All(node => node.Host != host)))
            yield return $"{host} has no name server or broker: published nodes stay with their data, so add a group to use this host";
        if (now.IsProjectPinned && now.Project != old.Project)
            yield return $"WARNING: the volumes were {old.Project}_NODE; unless docker compose ls shows {now.Project}, the cluster starts empty";
        var switched = now.Active.Where(node => old.Find(node.Name) is { } before
            && TableSettings.HasLmq(node.Settings) && !TableSettings.HasLmq(before.Settings)).ToList();
        if (switched.Count > 0)
        {
            yield return $"with {TableSettings.EnableLmq}, {RecordedNode.Names(switched)} read their offsets from "
                + $"{TableSettings.LmqOffsetsFile}; the start script of this publish copies them there, and the setting stays on";
        }

        if (now.PortOffset != old.PortOffset) yield return "published nodes keep their ports; the new port offset applies to new nodes";
        if (old.Proxies.Count == 0 && !request.IsGiven(ClusterOptions.Proxy) && request.Release?.HasPop != false)
            yield return "the cluster stays without a proxy; --proxy true adds one";
        if (now.Secrets.Intersect(old.Secrets).Any() && !request.Former.Secrets.ContainsKey(PublishedSecrets.SecretVariable)
            && cluster.Secrets.Nodes is not null)
        {
            yield return $"the folder had no {PublishedSecrets.FileName(now.Target)}, so {NotCompared}";
        }

        var claims = now.Active.Where(node => node.ClaimSize is not null && ((request.ClaimClass ?? node.ClaimClass) != node.ClaimClass
            || (node.IsNameServer ? node.HasController && node.ClaimSize == "1Gi"
                : (request.ClaimSize ?? node.ClaimSize) != node.ClaimSize)));
        foreach (var same in claims.GroupBy(static node => (node.ClaimSize, node.IsNameServer)))
        {
            yield return $"{string.Join(", ", same.Select(static node => node.Volume))} keep {same.Key.ClaimSize} and their class, because "
                + $"Kubernetes can't change a set's claims; grow them with kubectl edit pvc{(same.Key.IsNameServer ? ", to 4Gi for controllers" : "")}";
        }

        if (now.Active.Any(static node => node.Broker?.HasUsers == true) && !old.Active.Any(static node => node.Broker?.HasUsers == true))
            yield return "WARNING: restarted brokers refuse all services until the restart and then the set-up have ended; plan an outage";
        if (IsChanged(cluster, PublishedSecrets.FormerKeyVariable))
        {
            yield return $"WARNING: the nodes' last secret but one moves to {PublishedSecrets.EarlierSecretPrefix}*; if the brokers still "
                + "run with it, publish and deploy with that one first";
        }

        if (cluster.Tls?.IsEnforced == true && old.Active.Any(static node => !PublishedTls.IsSpokenBy(node.Settings)))
        {
            yield return "WARNING: restarted nodes refuse the others until those speak TLS too; to avoid an outage, first deploy "
                + $"{TlsConf.Enable.Name}=true without {TlsConf.ServerMode.Name}";
        }
    }
}
