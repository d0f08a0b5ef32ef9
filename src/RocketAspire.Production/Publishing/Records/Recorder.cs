using System.Security.Cryptography;
using System.Text;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing.Containers;
using RocketAspire.Production.Publishing.Kubernetes;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing.Records;

/// <summary>Makes the record of a publication. Volumes keep their size, and removed nodes stay as retired ones.</summary>
internal sealed class Recorder(Publication cluster)
{
    /// <summary>Clients take a list of proxies, so two outlive the loss of a host.</summary>
    private const int ProxiesOnHosts = 2;

    private readonly PublishRequest _request = cluster.Request;
    private readonly ClusterRecord? _old = cluster.Request.Former.Record;

    private string Mark => _request.CarriesFiles ? Revisions.Carried : "";

    public ClusterRecord Make()
    {
        var retired = _old?.Nodes.Where(node => cluster.Nodes.All(one => one.Name != node.Name)) ?? [];
        return new(cluster.Plan.ClusterName, _request.Target,
            [.. cluster.Nodes.Select(Node), .. retired.Select(static node => node with { IsRetired = true })])
        {
            Release = _request.Release,
            Image = _request.Target == PublishTarget.Hosts ? null : _request.Containers.FullImage,
            Project = _request.Project,
            IsProjectPinned = _request.ComposeProject.IsPinned,
            Environment = _request.Environment,
            SharesMachines = _request.SharesMachines,
            HasDashboard = _request.HasDashboard,
            RepairsOffsets = cluster.RepairsOffsets,
            IsRepairTurnedOff = !_request.WantsOffsetsRepair,
            Publisher = _request.Publisher,
            Heap = _request.Containers.IsHeapChosen ? _request.Containers.Heap : null,
            BrokerCpus = _request.BrokerCpus,
            ProxyAddress = _request.ProxyAddress,
            PortOffset = _request.PortOffset,
            Hosts = _request.Hosts,
            Homes = Homes(),
            Proxies = cluster.HasProxy ? [.. Proxies()] : [],
            ProxyRevision = cluster.HasProxy ? ProxyRevision() + Mark : null,
            Secrets = [.. cluster.Secrets.All.Select(static pair => pair.Name)],
            SecretsRevision = SecretsRevision(),
        };
    }

    /// <summary>The adopted folders hold the adopted release, so they don't outlast an upgrade.</summary>
    private Dictionary<string, string> Homes()
    {
        var isOtherRelease = _old?.Release is { } before && before != _request.Release;
        return _old is null || isOtherRelease ? [] : new(_old.Homes);
    }

    private RecordedNode Node(NodeFile node)
    {
        var recorded = new RecordedNode(node.Name, node.Host, node.IsNameServer, node.Conf);
        if (_request.Target != PublishTarget.Kubernetes)
            return WithRevision(recorded, [node]) with { Volume = _request.Target == PublishTarget.Compose ? node.Name : null };

        // The pods of a set have one template, and Kubernetes can't change its claims.
        var former = _old?.Nodes.FirstOrDefault(one => one.Group == node.Group);
        return WithRevision(recorded, [.. cluster.Nodes.Where(one => one.Group == node.Group)]) with
        {
            Volume = $"{PodParts.Data}-{KubernetesPublisher.PodOf(node.Host)}",
            ClaimSize = former?.ClaimSize ?? NewClaimSize(node),
            ClaimClass = former is null ? _request.ClaimClass : former.ClaimClass,
        };
    }

    private string NewClaimSize(NodeFile node)
    {
        if (!node.IsNameServer) return _request.ClaimSize ?? "20Gi";
        // A controller's log has files of 1 GiB.
        return cluster.Topology.HasControllers ? "4Gi" : "1Gi";
    }

    /// <summary>A broker whose file only loses settings that its release ignores keeps its revision, and so needs no restart.</summary>
    /// <param name="nodes">Those that share the revision.</param>
    private RecordedNode WithRevision(RecordedNode recorded, List<NodeFile> nodes)
    {
        var revision = RevisionOf(nodes, withDropped: false);
        var old = _old?.Find(nodes[0].Name);
        var former = Revisions.WithoutMark(old?.Revision);
        var runsAlike = former != revision && (old?.FilesRevision ?? former) == RevisionOf(nodes, withDropped: true);
        return runsAlike
            ? recorded with { Revision = former + Mark, FilesRevision = revision }
            : recorded with { Revision = revision + Mark };
    }

    /// <param name="withDropped">Adds the lines of the last publish that the file has lost, and that only other releases read.</param>
    private IEnumerable<string> LinesOf(NodeFile node, bool withDropped)
    {
        var former = withDropped && !node.IsNameServer ? _old?.Find(node.Name)?.Settings.Lines : null;
        var dropped = former?.Where(line => node.Conf.Get(line.Key) is null && BrokerConf.Find(line.Key) is { } key
            && key.Versions.HasFlag(ConfVersions.V5) && _request.Release?.Reads(key) == false);
        return node.Conf.Lines.Concat(dropped ?? []).Select(static line => $"{line.Key}={line.Value}\n").Order(StringComparer.Ordinal);
    }

    private string RevisionOf(List<NodeFile> nodes, bool withDropped)
    {
        var settings = string.Concat(nodes.SelectMany(node => LinesOf(node, withDropped)));
        // The repair takes effect only when a broker restarts.
        if (cluster.RepairsOffsets && !nodes[0].IsNameServer) settings += "offsets repair\n";
        if (nodes[0].IsNameServer) return Revision(settings, NodeMemory.OfOther(_request.Containers));

        // Stored revisions have this value for the default memory of hosts. Another one would restart their brokers.
        var hasDefaultOfHosts = _request.Target == PublishTarget.Hosts && !_request.Containers.IsHeapChosen;
        var memory = hasDefaultOfHosts ? NodeMemory.Of(NodeMemory.BrokerHeap) : NodeMemory.OfBroker(_request.Containers);
        return Revision(settings, memory, _request.BrokerCpus, cluster.Rules, cluster.PeersOf(nodes[0]), SecretsRevision());
    }

    /// <summary>A container's command is part of it, because Compose and Kubernetes replace a proxy whose command changes.</summary>
    private string ProxyRevision()
    {
        var command = _request.Target == PublishTarget.Hosts ? [] : ContainerFiles.ProxyCommand;
        return Revision(
            [cluster.ProxySettings(0, 0), NodeMemory.OfProxy(_request.Containers), cluster.Rules, SecretsRevision(), .. command]);
    }

    /// <summary>The scripts are no part of it, so that a new version of RocketAspire restarts no node.</summary>
    private string Revision(params object?[] parts)
    {
        var program = _request.Target == PublishTarget.Hosts ? $"{_request.Release}" : _request.Containers.FullImage;
        var text = string.Join('\n', [program, _request.Containers.IsHeapChosen, cluster.Tls?.PublicText, .. parts]);
        return "r" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 5);
    }

    private int SecretsRevision()
    {
        var read = cluster.NodeVariables.ToList();
        var hasChanged = cluster.Secrets.All.Any(pair => read.Contains(pair.Name) && _request.Former.HasOther(pair));
        var isNew = _old is not null && read.Except(_old.Secrets).Any();
        return (_old?.SecretsRevision ?? 0) + (hasChanged || isNew ? 1 : 0);
    }

    private IEnumerable<string> Proxies()
    {
        var port = ProxyFile.GrpcPort + cluster.ProxyOffset;
        if (_request.Target != PublishTarget.Hosts) return [$"proxy:{port}"];
        var former = _old?.Proxies.Select(static proxy => proxy.Split(':')[0]) ?? [];
        return former.Intersect(_request.Hosts).Union(_request.Hosts).Take(ProxiesOnHosts).Select(host => $"{host}:{port}");
    }
}
