using System.Collections.Concurrent;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Hosting.Access;
using RocketAspire.Hosting.Connections;
using RocketAspire.Hosting.Topology;

namespace RocketAspire.Hosting;

/// <summary>
/// A RocketMQ cluster: the parent of its nodes. Its connection string is the list of name servers: <c>ip:port;ip:port</c>.
/// </summary>
[AspireExport]
public sealed class RocketMQClusterResource(string name) : Resource(name), IResourceWithConnectionString, IResourceWithWaitSupport
{
    /// <summary>Name servers first, then brokers; each group's master before its slaves.</summary>
    public IReadOnlyList<IRocketMQNode> Nodes { get; internal set; } = [];

    /// <summary>What the cluster consists of; null while the settings given so far don't make one that could work.</summary>
    public ClusterTopology? Topology { get; internal set; }

    /// <summary>The folder with a folder a node.</summary>
    public string DataPath { get; internal set; } = "";

    /// <summary>Whether the folder goes with the AppHost.</summary>
    public bool IsDataTemporary { get; internal set; }

    /// <summary>What the names of the volumes begin with in which containers keep their stores; null when the AppHost chose none.</summary>
    internal string? DataVolume { get; set; }

    /// <summary>Why the nodes of these names were not started, in one line each.</summary>
    internal ConcurrentDictionary<string, string> Refusals { get; } = new(StringComparer.Ordinal);

    /// <summary>What is wrong with the nodes of these names, as far as more is known than that they don't answer.</summary>
    internal ConcurrentDictionary<string, string> Faults { get; } = new(StringComparer.Ordinal);

    /// <summary>The names of the nodes that the command <c>kill</c> has ended since their last start.</summary>
    internal ConcurrentDictionary<string, bool> KilledByCommand { get; } = new(StringComparer.Ordinal);

    /// <summary>The declared topics and consumer groups.</summary>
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

    public ReferenceExpression ConnectionStringExpression => ConnectionExpressions.WithKeys(this, []);

    IEnumerable<KeyValuePair<string, ReferenceExpression>> IResourceWithConnectionString.GetConnectionProperties() =>
        ConnectionExpressions.Properties(this);
}
