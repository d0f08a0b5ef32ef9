using RocketAspire.Hosting.Publishing.Records;
using RocketAspire.Hosting.Settings;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Hosting.Publishing;

/// <summary>The part of the summary that compares a publish with the one before it.</summary>
internal static class RenewalNotes
{
    public static IEnumerable<string> Of(Publication cluster, IReadOnlyList<PublishedFile> files)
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
        List<string> changes = [.. RecordChanges.Between(old, cluster.Record), .. Declarations(cluster, files), .. Secrets(cluster, old)];
        // Heaps, processors and certificates are only in the revision.
        if (changes.Count == 0 && restarts.Count > 0) changes.Add("start scripts, memory, processors or certificates");
        return
        [
            .. changes.Select(static line => "changes: " + line).DefaultIfEmpty("nothing changes since the last publish"),
            .. Kept(cluster, old),
            restarts.Count == 0 ? "no node must restart" : "must restart: " + string.Join(", ", restarts),
        ];
    }

    public static string NextStep(Publication cluster)
    {
        var (old, now) = (cluster.Request.Former.Record!, cluster.Record);
        var removed = old.Active.Where(node => now.Find(node.Name)!.IsRetired).ToList();
        var groups = string.Join(' ', removed.Select(static node => node.Group).OfType<string>().Distinct()
            .Where(group => now.Active.All(node => node.Group != group)));
        const string Restart = "rocketmq restart {folder}, ", Verify = "then rocketmq verify {folder}";
        // Restarted nodes sign with the new account, so the others must know it first.
        var isRotated = IsChanged(cluster, PublishedSecrets.KeyVariable) && cluster.Setup is not null;
        return now.Target switch
        {
            PublishTarget.Hosts => "copy each folder to its host and run its install.sh, "
                + (removed.Count > 0 ? $"stop.sh {string.Join(' ', removed.Select(static node => node.Name))} where each runs, " : "")
                + (isRotated ? "setup.sh on one host, " : "") + Restart + (cluster.Setup is null ? "" : "setup.sh on one host, ") + Verify,
            PublishTarget.Compose => (isRotated ? "docker compose -f {folder}/docker-compose.yml run --rm --no-deps setup, " : "") + Restart
                + "docker compose -f {folder}/docker-compose.yml up -d --wait --remove-orphans, " + Verify,
            _ => $"kubectl apply -n {now.Project} -k {{folder}}, "
                + (groups.Length > 0 ? $"kubectl delete -n {now.Project} statefulset,service,configmap,pdb {groups} --ignore-not-found, "
                    : "")
                + (isRotated ? "wait for the set-up Job, " : "") + Restart + (isRotated ? "delete the Job and apply again, " : "") + Verify,
        };
    }

    private static bool IsChanged(Publication cluster, string variable) =>
        cluster.Request.Former.Secrets.TryGetValue(variable, out var old)
        && cluster.Secrets.All.Any(pair => pair.Name == variable && pair.Value != old);

    private static IEnumerable<string> Declarations(Publication cluster, IReadOnlyList<PublishedFile> files) =>
        files.FirstOrDefault(static file => file.Path == Publication.TopicsName)?.Text != cluster.Request.Former.TextOf(
            Publication.TopicsName)
            ? [$"the topics, groups or accounts of {Publication.TopicsName}"]
            : [];

    private static IEnumerable<string> Secrets(Publication cluster, ClusterRecord old)
    {
        if (old.Secrets.Contains(PublishedSecrets.SecretVariable) && cluster.Secrets.Nodes is null)
            yield return "ALL ACCOUNTS ARE REMOVED";
        string[] derived = [PublishedSecrets.KeyVariable, PublishedSecrets.FormerKeyVariable, PublishedSecrets.FormerSecretVariable];
        foreach (var name in cluster.Record.Secrets.Except(derived).Where(name => IsChanged(cluster, name)))
            yield return $"the secret {name}; each program that uses it needs the new value";
    }

    /// <summary>What the user asked for and only new nodes get, and what needs care.</summary>
    private static IEnumerable<string> Kept(Publication cluster, ClusterRecord old)
    {
        var (request, now) = (cluster.Request, cluster.Record);
        foreach (var host in now.Hosts.Where(host => now.Active.All(node => node.Host != host)))
            yield return $"{host} has no name server or broker: published nodes stay with their data, so add a group to use this host";
        if (now.PortOffset != old.PortOffset) yield return "published nodes keep their ports; the new port offset applies to new nodes";
        if (old.Proxies.Count == 0 && !request.IsGiven(ClusterOptions.Proxy) && request.Release?.HasPop != false)
            yield return "the cluster stays without a proxy; --proxy true adds one";
        if (now.Secrets.Intersect(old.Secrets).Any() && !request.Former.Secrets.ContainsKey(PublishedSecrets.SecretVariable)
            && cluster.Secrets.Nodes is not null)
        {
            yield return $"the folder had no {PublishedSecrets.FileName(now.Target)}, so the secrets were not compared with the running ones";
        }

        var claims = now.Active.Where(node => node.ClaimSize is not null && ((request.ClaimClass ?? node.ClaimClass) != node.ClaimClass
            || (node.IsNameServer ? node.HasController && node.ClaimSize == "1Gi"
                : (request.ClaimSize ?? node.ClaimSize) != node.ClaimSize)));
        foreach (var same in claims.GroupBy(static node => (node.ClaimSize, node.IsNameServer)))
        {
            yield return $"{string.Join(", ", same.Select(static node => node.Volume))} keep {same.Key.ClaimSize} and their class, because "
                + $"Kubernetes can't change a set's claims; grow them with kubectl edit pvc{(same.Key.IsNameServer ? ", to 4Gi for controllers" : "")}";
        }

        if (cluster.Tls?.IsEnforced == true && old.Active.Any(static node => !PublishedTls.IsSpokenBy(node.Settings)))
        {
            yield return "WARNING: restarted nodes refuse the others until those speak TLS too; to avoid an outage, first deploy "
                + $"{TlsConf.Enable.Name}=true without {TlsConf.ServerMode.Name}";
        }
    }
}
