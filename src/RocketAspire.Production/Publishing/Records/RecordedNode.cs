using System.Globalization;
using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing.Records;

/// <param name="Host">The address of its machine, or its name in the network of containers.</param>
/// <param name="Settings">Its settings file, without secrets.</param>
internal sealed record RecordedNode(string Name, string Host, bool IsNameServer, PropertiesFile Settings)
{
    /// <summary>Null for a name server.</summary>
    public BrokerNode? Broker { get; private init; } = IsNameServer ? null : new(Name, Host, Settings);

    /// <summary>The volume of Compose or the claim of Kubernetes that holds its data; null on a host.</summary>
    public string? Volume { get; init; }

    /// <summary>The size of its claim; null unless on Kubernetes.</summary>
    public string? ClaimSize { get; init; }

    /// <summary>Null: the default storage class.</summary>
    public string? ClaimClass { get; init; }

    /// <summary>A hash of what the node reads when it starts. Null for a node that was adopted, or published without a record.</summary>
    public string? Revision { get; init; }

    /// <summary>The revision of its present files, where they differ from those of <see cref="Revision"/> without any effect.</summary>
    public string? FilesRevision { get; init; }

    /// <summary>Whether a publish has removed it. Its store stays, so no other node may take its place.</summary>
    public bool IsRetired { get; init; }

    public string? Group => Broker?.BrokerName;

    public string Role => Broker?.Role ?? NodeFile.NameServerRole;

    public int Port => View.ListenPort;

    public string Address => string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");

    public NodeView View => IsNameServer ? NodeView.OfNameServer(Name, Host, Settings) : NodeView.OfBroker(Name, Host, Settings);

    /// <summary>Whether this name server has a controller, whose log decides which node of a group is the master.</summary>
    public bool HasController => IsNameServer && ControllerRules.AddressOf(Settings) is not null;

    public RecordedNode At(string host, PropertiesFile settings) =>
        this with { Host = host, Settings = settings, Broker = IsNameServer ? null : new(Name, host, settings) };

    public static string Names(IEnumerable<RecordedNode> nodes) => string.Join(", ", nodes.Select(static node => node.Name));
}
