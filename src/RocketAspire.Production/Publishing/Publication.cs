using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Production.Publishing.Hosts;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Production.Publishing;

/// <summary>What each format writes: the nodes' settings without secrets, the secrets, and the step that sets the cluster up.</summary>
internal sealed class Publication
{
    public const string AccessScript = "access.sh";
    public const string TopicsName = "topics.yml";

    /// <summary>A node's start script writes this variable into its settings, where <c>rocketmq verify</c> reads it.</summary>
    public const string RevisionVariable = "ROCKETMQ_REVISION";

    /// <param name="fileOf">The name of a broker's settings file.</param>
    public Publication(ClusterPlan plan, ClusterTopology topology, PublishRequest request, PublishedTls? tls, Func<BrokerNode,
        string> fileOf)
    {
        (Plan, Topology, Request, Tls) = (plan, topology, request, tls);
        Secrets = new(plan, topology, fileOf);
        Secrets.AddFormerAccount(request.Former.Secrets);
        Nodes = [.. NodeFile.Of(topology).Select(node => node with { Conf = Secrets.Strip(node.Conf) })];
        Setup = SetupScript.Of(plan, topology, HasProxy, request.Publisher);
        Rules = PublishedSecrets.RulesOf(topology);
        var replaced = request.Former.Record?.ReplacedHosts.Where(pair => !request.Hosts.Contains(pair.Key)) ?? [];
        Record = new Recorder(this).Make() with { ReplacedHosts = replaced.ToDictionary() };
    }

    public static string AccessText => HostScripts.Read("Shared." + AccessScript);

    public ClusterPlan Plan { get; }

    public ClusterTopology Topology { get; }

    public PublishRequest Request { get; }

    public PublishedSecrets Secrets { get; }

    /// <summary>Null when the plan says nothing of TLS.</summary>
    public PublishedTls? Tls { get; }

    public IReadOnlyList<NodeFile> Nodes { get; }

    public ClusterRecord Record { get; }

    /// <summary>Added to the ports of proxy and dashboard. A published proxy keeps its ports.</summary>
    public int ProxyOffset => Request.Former.Record?.Proxies is [var first, ..] && int.TryParse(first.Split(':')[^1], out var port)
        ? port - ProxyFile.GrpcPort
        : Request.PortOffset;

    /// <summary>The script that creates what is declared; null when nothing is.</summary>
    public string? Setup { get; }

    /// <summary>The accounts of ACL 1.0 with variables in the place of their secrets; null with ACL 2.0, and without accounts.</summary>
    public string? Rules { get; }

    /// <summary>RocketMQ 4 has no proxy.</summary>
    public bool HasProxy => !Request.WithoutProxy && Request.Release?.HasPop != false;

    public bool RepairsOffsets => Request.WantsOffsetsRepair && OffsetsRepair.Fits(Topology, Request.Release);

    /// <summary>The secrets that a broker or a proxy needs.</summary>
    public IEnumerable<string> NodeVariables => Rules is null ? Secrets.OfNodes : Secrets.All.Select(static pair => pair.Name);

    /// <param name="remotingHost">The host that routes of the remoting port name; null: the proxy's own.</param>
    public string ProxySettings(int portOffset, int metricsPort, string? remotingHost = null) =>
        ProxyFile.Write(Topology, portOffset, metricsPort, remotingHost ?? Request.ProxyAddress, Tls?.Server);

    /// <param name="ofFormat">Git must ignore the private ones.</param>
    public IEnumerable<PublishedFile> CommonFiles(IEnumerable<PublishedFile> ofFormat)
    {
        yield return new(".gitattributes", "# Linux reads these files, also after a checkout on Windows.\n* text=auto eol=lf\n");
        yield return AlertRulesFile.Of(this);
        List<ListedAccount> accounts =
            [.. Plan.Access?.Accounts.Select(static one => new ListedAccount(one.Name, one.IsAdministrator, one.Policies)) ?? []];
        if (Setup is not null)
            yield return new(TopicsName, TopicsFile.Write(new(OrNull(Plan.Topics), OrNull(Plan.ConsumerGroups), OrNull(accounts))));
        yield return new(RecordFile.Name, RecordFile.Write(Record));
        if (Secrets.All.Count > 0) yield return Secrets.FileFor(Request.Target);
        var ignored = ofFormat.Where(static file => file.IsPrivate).Select(static file => Path.GetFileName(file.Path))
            .Union(Secrets.All.Count > 0 ? [PublishedSecrets.FileName(Request.Target)] : []);
        if (string.Concat(ignored.Select(static name => name + "\n")) is { Length: > 0 } lines) yield return new(".gitignore", lines);
    }

    /// <summary>The certificates and keys, for the folder <c>tls</c> below a folder of the output.</summary>
    public IEnumerable<PublishedFile> TlsFiles(string folder = "") =>
        Tls?.Files.Select(file => file with { Path = $"{folder}{PublishedTls.FolderName}/{file.Path}" }) ?? [];

    /// <summary>The hosts of the other nodes of a broker's group, which ACL 1.0 must admit; null when there is no need.</summary>
    public string? PeersOf(NodeFile node) =>
        Rules is not null && Nodes.Where(other => other.Group is not null && other.Group == node.Group).ToList() is { Count: > 1 } group
            ? string.Join(' ', group.Select(static peer => peer.Host))
            : null;

    /// <summary>An AppHost that declares none of a kind says nothing about it, so <c>apply --prune</c> must delete none.</summary>
    private static IReadOnlyList<T>? OrNull<T>(IReadOnlyList<T> items) => items.Count == 0 ? null : items;
}
