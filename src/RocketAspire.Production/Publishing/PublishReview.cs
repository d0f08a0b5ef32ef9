using RocketAspire.Clusters.Engines;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing.Accounts;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing;

internal static class PublishReview
{
    /// <summary>The releases that docs/versions.md lists as tested.</summary>
    private static readonly ApacheRelease[] Tested = [new(4, 7, 0), new(4, 9, 7), new(4, 9, 8), new(5, 3, 3), new(5, 5, 0)];

    /// <summary>Refuses the settings that would lose messages or a protection there.</summary>
    /// <returns>Null when the cluster may be published.</returns>
    public static string? Problem(ClusterTopology topology, PublishRequest request) =>
        Problem(topology, request.Release) ?? OutsideProblem(topology, request) ?? ControllerProblem(topology, request)
        ?? NodeFile.Of(topology).SelectMany(node => StoreProblems(node, request)).FirstOrDefault();

    /// <returns>Null when a published node can keep its data in the folder.</returns>
    public static string? WhyNoStore(string folder)
    {
        if (!folder.StartsWith('/') || folder.Split('/').Contains("..")) return "is no full path of Linux";
        if (folder.Any(static c => char.IsWhiteSpace(c) || c is '%' or '\\' or '"' or '\'')) return "has a character that systemd misreads";
        return null;
    }

    public static IEnumerable<string> Notes(Publication cluster) =>
        [.. Release(cluster), .. Defects(cluster), .. AccountNotes.Of(cluster), .. Tls(cluster),
            .. Differences(cluster).Select(static one => "unlike in development: " + one)];

    private static string? OutsideProblem(ClusterTopology topology, PublishRequest request)
    {
        if (request.ProxyAddress is null) return null;
        if (request.WithoutProxy || request.Release?.HasPop == false)
            return "--proxy-address: this cluster has no proxy; use RocketMQ 5, and publish with --proxy true";
        if (request.Release < ApacheRelease.FirstWithUsers)
            return $"--proxy-address: the proxy of RocketMQ {request.Release} may serve gRPC clients without an account; use 5.4 or later";
        if (topology.Access is null) return "--proxy-address: everyone outside could read, send and delete; publish with --accounts true";
        return null;
    }

    /// <summary>No release suits each group with controllers, and the default one loses messages. So the user must name one.</summary>
    private static string? ControllerProblem(ClusterTopology topology, PublishRequest request)
    {
        var recorded = request.Former.Record?.Nodes ?? [];
        var added = topology.Brokers.FirstOrDefault(one => one.IsControlled && recorded.All(node => node.Group != one.BrokerName));
        var namesImage = request.Target != PublishTarget.Hosts && request.IsGiven(ClusterOptions.Image);
        var isNamed = request.IsGiven(ClusterOptions.ImageTag) || namesImage;
        var mayLose = request.Release is not { } release || ReleaseDefects.ElectionLosesMessages.Affects(release);
        if (added is null || isNamed || !mayLose) return null;
        return $"{added.BrokerName} has controllers, so name its release with WithRelease or --image-tag: on 5.5.0, an unplanned election "
            + "can lose acknowledged messages; 5.3.3 keeps them, but has no priorities, no Lite topics, and with accounts no proxy";
    }

    private static IEnumerable<string> StoreProblems(NodeFile node, PublishRequest request) =>
        from store in node.Stores
        let volume = Containers.ContainerFiles.VolumeFolder(node)
        let why = WhyNoStore(store.Folder) ?? (request.Target != PublishTarget.Hosts && !NodeFile.IsInside(store.Folder, volume)
            ? $"is outside the volume at {volume}, so a new container would lose the messages"
            : null)
        where why is not null
        select $"{store.Key} of {node.Name}: {store.Folder} {why}; set another folder for publishing";

    private static string? Problem(ClusterTopology topology, ApacheRelease? release) =>
        release >= ApacheRelease.FirstWithoutAclFiles && HasAclFiles(topology)
            ? $"aclEnable: RocketMQ {release} has no ACL 1.0 and would serve every client; use WithAuthentication"
        : release < ApacheRelease.FirstWithUsers && topology.Brokers.Any(static broker => broker.HasUsers)
            ? $"authenticationEnabled: RocketMQ {release} has no ACL 2.0 and would serve every client; use WithAuthentication"
        : release?.HasPop == false && topology.HasControllers
            ? $"enableControllerMode: RocketMQ {release} has no controllers; use 5.0 or later, or a DLedger group"
        : null;

    private static IEnumerable<string> Release(Publication cluster)
    {
        var (request, release) = (cluster.Request, cluster.Request.Release);
        var image = request.Target == PublishTarget.Hosts ? "" : $" ({request.Containers.FullImage})";
        yield return release is null ? $"release: not pinned{image}; name it with WithRelease or --image-tag"
            : $"release: RocketMQ {release}{image}";
        if (release is { } known && !Tested.Contains(known))
            yield return $"WARNING: RocketAspire is tested with RocketMQ {string.Join(", ", Tested)}, not with {known}";
        if (request.Tried is var (tried, by) && !$"{release}.".StartsWith(tried + ".", StringComparison.Ordinal))
        {
            yield return $"WARNING: runs of the AppHost use RocketMQ {tried} ({by}), but the published cluster "
                + $"{(release is null ? "names no release" : $"runs {release}")}; WithRelease pins the published one";
        }

        if (release >= new ApacheRelease(5, 5, 1) && cluster.Topology.Brokers.Any(static broker => broker.IsDLedger))
            yield return $"WARNING: RocketMQ {release} deprecates DLedger groups; replace them by groups with controllers";
    }

    private static IEnumerable<string> Defects(Publication cluster)
    {
        var request = cluster.Request;
        var traits = PlannedDefects.TraitsOf(cluster.Plan, cluster.Topology);
        if (cluster.HasProxy) traits |= ClusterTraits.Proxy;
        // The architecture of the target is unknown.
        traits |= ClusterTraits.LinuxArm64;
        // Hosts without a pinned release most likely run the newest one that has an image.
        var release = request.Release ?? ApacheRelease.Find(RocketMQImages.ImageTag)!.Value;
        var doubt = request.Release is null ? "if the nodes run " : "";
        var defects = ReleaseDefects.AllOf(release, traits).ToLookup(static defect => defect.IsWarned);
        foreach (var defect in defects[true])
        {
            yield return defect == ReleaseDefects.OffsetsNotCopied && cluster.RepairsOffsets
                ? $"offsets repair: each broker of RocketMQ {release} compiles it when it starts, and needs a JDK for that; "
                    + "rocketmq doctor warns when one runs without it"
                : $"WARNING: {doubt}{defect.Describe(release)}";
        }

        var hasSmallHeap = request.Containers.IsHeapChosen && HeapOptions.MaxBytes(request.Containers.Heap) is > 0 and < 1 << 30;
        if (hasSmallHeap && traits.HasFlag(ClusterTraits.DLedger))
            yield return "WARNING: a DLedger leader can run out of a heap below 1 GB, and then loses messages; raise --heap";

        var lesser = defects[false].Count();
        if (request.Release is not null && lesser > 0)
            yield return $"{lesser} lesser defects of this release can appear in this cluster; see apache-defects.md in the manual";
    }

    private static IEnumerable<string> Tls(Publication cluster)
    {
        if (cluster.Tls is not { } tls) yield break;
        if (tls.Settings.Contains(new(TlsConf.ServerMode.Name, "disabled")))
        {
            yield return "TLS: disabled; all links are plain";
            yield break;
        }

        yield return $"TLS: name servers, brokers and proxy {(tls.IsEnforced ? "demand it" : "offer it and also serve plain clients")}, "
            + (tls.Server is null
                ? "each with a certificate of its own making; clients need UseTls and TlsTrustAny"
                : "with your certificate; clients need UseTls, and TlsTrustCertPath unless the system trusts it");
        foreach (var (key, path) in tls.Settings.Where(static pair => pair.Key.EndsWith("Path", StringComparison.Ordinal)))
            if (!NodeFile.IsInside(path, PublishedTls.Folder)) yield return $"TLS: each host must have the file {path} ({key})";
        if (tls.DemandsCertificates && cluster.HasProxy)
            yield return "WARNING: the gRPC port of Apache's proxy asks for no client certificate; use accounts, or --proxy false";
        var (brokers, isV4) = (cluster.Topology.Brokers, cluster.Request.Release?.Major == 4);
        (string Link, bool IsPlain)[] links =
        [
            ("requests between nodes (tls.enable)", !tls.IsSpoken),
            ("replication to slaves", brokers.Any(static broker => !broker.IsMaster && !broker.IsDLedger)),
            ("replication in DLedger groups", brokers.Any(static broker => broker.IsDLedger) && (isV4 || !tls.IsSpoken)),
            ("metrics", !isV4),
            ("the dashboard's pages", cluster.Request.HasDashboard),
        ];
        if (links.Any(static one => one.IsPlain))
        {
            yield return "TLS: these links stay plain: "
                + string.Join(", ", links.Where(static one => one.IsPlain).Select(static one => one.Link));
        }
    }

    private static bool HasAclFiles(ClusterTopology topology) =>
        topology.Brokers.Any(static broker => broker.Settings.Get(BrokerConf.AclEnable));

    private static IEnumerable<string> Differences(Publication cluster)
    {
        var (topology, release) = (cluster.Topology, cluster.Request.Release);
        if (cluster.HasProxy) yield return "the proxy creates no topic or group, so clients of RocketMQ 5 need declared ones";
        if (release is null) yield return "the release isn't known, so the settings are those of RocketMQ 5.3 and later (--image-tag)";
        else if (!release.Value.HasPop) yield return $"RocketMQ {release} has no proxy, delivery times, recall, pop or metrics";
        if (cluster.HasProxy && release?.ProxyReads("remotingListenPort") == false)
            yield return $"the proxy of RocketMQ {release} has no remoting port and no metrics";
        if (release?.Reads(BrokerConf.SlaveTimeout) == false && topology.Brokers.Any(static broker => broker.IsSynchronousMaster))
        {
            yield return $"a master of RocketMQ {release} waits for a silent slave as long as for its disk (syncFlushTimeout, by default "
                + "5 s), so a send can time out although its message is stored";
        }

        if (release is null && !topology.Brokers.Any(static broker => broker.Settings.Get(BrokerConf.EnableRetryTopicV2)))
            yield return "without a release, enableRetryTopicV2 stays off, so group a on topic b_c shares pop retries with group a_b on c";
        if (release < ApacheRelease.FirstWithPriorities) yield return $"RocketMQ {release} has no priorities and no Lite topics";
        else if (release < ApacheRelease.FirstWithLiteTopics) yield return $"RocketMQ {release} has no Lite topics";
        if (topology.Abilities.FailsToCopyAttributes)
            yield return $"slaves of RocketMQ {release} can't copy kinds, so topics have none and nothing checks one";
        if (topology.Brokers.Any(static broker => broker.Settings.Get(BrokerConf.EnableAutoInSyncReplicas)))
        {
            yield return "while its slave is gone or lags, a master acknowledges with one copy, which is lost with its disk "
                + "(enableAutoInSyncReplicas)";
        }
        else if (ProductionSettings.OneHostHitsAllGroups(topology, cluster.Request))
        {
            yield return "without one of the hosts, each send throws, although its message may be delivered; to keep sending, "
                + "use four hosts, or a group that elects its master on three";
        }
    }
}
