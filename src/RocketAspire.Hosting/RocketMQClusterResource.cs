using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Access;
using RocketAspire.Hosting.Connections;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Workarounds;

namespace RocketAspire.Hosting;

/// <summary>
/// A RocketMQ cluster, and the parent resource of its nodes, topics and consumer groups. Create one with <c>AddRocketMQ</c>.
/// </summary>
[AspireExport]
public sealed class RocketMQClusterResource : Resource, IResourceWithConnectionString, IResourceWithWaitSupport
{
    internal RocketMQClusterResource(string name) : base(name) => NodeStates = new(this);

    /// <summary>
    /// The name servers, followed by the brokers, with each master before its slaves. The list is empty for an existing cluster, while
    /// publishing, and while the planned nodes, topics or groups are invalid.
    /// </summary>
    public IReadOnlyList<IRocketMQNode> Nodes { get; internal set; } = [];

    /// <summary>
    /// The planned nodes with their addresses and settings. It is null for an existing cluster, while publishing, and while the planned
    /// nodes, topics or groups are invalid.
    /// </summary>
    internal ClusterTopology? Topology { get; set; }

    /// <summary>The data folder, in which each node has a subfolder. The default is a temporary folder.</summary>
    public string DataPath { get; internal set; } = "";

    /// <summary>Whether the data is deleted when the AppHost exits. It is, unless the AppHost or a setting keeps it.</summary>
    public bool IsDataTemporary { get; internal set; }

    /// <summary>What the names of the volumes begin with in which containers keep their stores; null when the AppHost chose none.</summary>
    internal string? DataVolume { get; set; }

    /// <inheritdoc cref="Hosting.Nodes.NodeStates"/>
    internal NodeStates NodeStates { get; }

    /// <inheritdoc cref="OwnHealthChecks"/>
    internal OwnHealthChecks HealthChecks { get; } = new();

    /// <summary>The broker groups that a test keeps without a leader. It is its own lock.</summary>
    internal HashSet<string> GroupsInOutage { get; } = new(StringComparer.Ordinal);

    internal List<IResource> Declared { get; } = [];

    /// <summary>The connection string of an application that is published; null when the cluster runs here.</summary>
    internal ReferenceExpression? Published { get; set; }

    /// <summary>The cluster that stands in for this one; null when the AppHost runs or publishes its own nodes.</summary>
    internal ExistingCluster? Existing { get; set; }

    /// <summary>Null without authentication.</summary>
    internal ClusterAccounts? Accounts { get; set; }

    /// <summary>The account in its connection string; null when brokers ask for none.</summary>
    internal ConnectionAccount? Account => Existing is { } existing ? existing.Account : Accounts?.Shared;

    /// <inheritdoc cref="Access.ToolAccount"/>
    internal ConnectionAccount? ToolAccount { get; set; }

    internal Notices Notices { get; } = new();

    /// <summary>The address of the web console; null without one.</summary>
    internal string? ConsoleUrl { get; set; }

    /// <summary>Where clients of RocketMQ 5 connect to; null without a proxy.</summary>
    internal EndpointReference? Proxy { get; set; }

    /// <summary>The proxy's remoting port; null when it has none.</summary>
    internal EndpointReference? ProxyRemoting { get; set; }

    /// <summary>The proxy's place on the network of containers; null unless containers can reach nothing else of the cluster.</summary>
    internal (string Host, int Grpc, int Remoting)? ProxyOfContainers { get; set; }

    /// <summary>The connection properties of a published application beside its name servers.</summary>
    internal List<KeyValuePair<string, ReferenceExpression>> PublishedProperties { get; } = [];

    /// <summary>
    /// The name servers as <c>ip:port;ip:port</c>. With an account or <c>WithExistingTls</c>, it is a list of <c>key=value</c> pairs that
    /// includes those settings.
    /// </summary>
    public ReferenceExpression ConnectionStringExpression => ConnectionExpressions.WithKeys(this, []);

    IEnumerable<KeyValuePair<string, ReferenceExpression>> IResourceWithConnectionString.GetConnectionProperties() =>
        ConnectionExpressions.Properties(this);
}
