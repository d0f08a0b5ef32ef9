using RocketAspire.Hosting.Publishing;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing.Records;

internal enum Publisher
{
    AppHost,
    Tool,
}

/// <summary>What a published folder deploys: its release, and each node's place, store and settings. It has no secret.</summary>
/// <param name="Name">The name of the plan, which Kubernetes has in its selectors.</param>
/// <param name="Nodes">Retired ones included.</param>
internal sealed record ClusterRecord(string Name, PublishTarget Target, IReadOnlyList<RecordedNode> Nodes)
{
    /// <summary>Null when no tag names one.</summary>
    public ApacheRelease? Release { get; init; }

    /// <summary>Null for hosts.</summary>
    public string? Image { get; init; }

    /// <summary>The project of Compose, after which its volumes are named, or the namespace of Kubernetes.</summary>
    public string? Project { get; init; }

    /// <summary>Whether the Compose file names its project. Otherwise Compose takes the name of the folder.</summary>
    public bool IsProjectPinned { get; init; }

    /// <summary>The Aspire environment to which the folder belongs, in lower case. Null until one has claimed it.</summary>
    public string? Environment { get; init; }

    public bool CarriesFiles => Active.Any(static node => Revisions.IsCarried(node.Revision));

    public bool SharesMachines { get; init; }

    public bool HasDashboard { get; init; }

    public bool RepairsOffsets { get; init; }

    /// <summary>Whether the user has chosen to do without that repair, also on a later release that needs it.</summary>
    public bool IsRepairTurnedOff { get; init; }

    /// <summary>Null after an adoption, and in a record of version 0.5.0 or earlier.</summary>
    public Publisher? Publisher { get; init; }

    /// <summary>Null: the usual heaps.</summary>
    public string? Heap { get; init; }

    /// <summary>Null: the usual number.</summary>
    public int? BrokerCpus { get; init; }

    public string? ProxyAddress { get; init; }

    public int PortOffset { get; init; }

    /// <summary>The machines, also those without a node.</summary>
    public IReadOnlyList<string> Hosts { get; init; } = [];

    /// <summary>For each former address of a host, its present one. No node may answer at the former.</summary>
    public IReadOnlyDictionary<string, string> ReplacedHosts { get; init; } = new Dictionary<string, string>();

    /// <summary>The folder of Apache's distribution on each host whose nodes have reported one at their adoption.</summary>
    public IReadOnlyDictionary<string, string> Homes { get; init; } = new Dictionary<string, string>();

    /// <summary><c>host:port</c> of each proxy.</summary>
    public IReadOnlyList<string> Proxies { get; init; } = [];

    public string? ProxyRevision { get; init; }

    /// <summary>The names of the variables in the file of secrets.</summary>
    public IReadOnlyList<string> Secrets { get; init; } = [];

    /// <summary>Counts the changes of the secrets that nodes read. A hash would let a reader of the record test guesses.</summary>
    public int SecretsRevision { get; init; }

    /// <summary>Whether brokers may still know only an earlier account of the nodes, although they are to get a new one.</summary>
    public bool RotatesSecret => Secrets.Contains(PublishedSecrets.FormerKeyVariable) && Secrets.Contains(PublishedSecrets.KeyVariable);

    public IEnumerable<RecordedNode> Active => Nodes.Where(static node => !node.IsRetired);

    /// <summary>The <c>ROCKETMQ_HOME</c> of a host's first installation.</summary>
    public string HomeOf(string host) => Homes.GetValueOrDefault(host, "/opt/rocketmq");

    public RecordedNode? Find(string name) => Nodes.FirstOrDefault(node => node.Name == name);
}
