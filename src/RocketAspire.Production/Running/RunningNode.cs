using RocketAspire.Client;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Running;

/// <param name="Address">Where this machine reaches it.</param>
internal sealed record RunningNode(RecordedNode Node, string Address, string Folder)
{
    /// <summary>Why it didn't answer; null when it did.</summary>
    public ToolException? Failure { get; init; }

    public IReadOnlyDictionary<string, string> Settings { get; init; } = new Dictionary<string, string>();

    /// <summary>Empty for a name server, and for a broker that didn't tell it in time.</summary>
    public IReadOnlyDictionary<string, string> Runtime { get; init; } = new Dictionary<string, string>();

    /// <summary>Null for a broker, and for a name server that didn't answer.</summary>
    public ClusterInfo? RegisteredBrokers { get; init; }

    /// <summary>A broker's <c>namesrvAddr</c>, with each machine named as in the record.</summary>
    public IReadOnlyList<string> NameServers { get; init; } = [];

    public string Name => Node.Name;

    public RecoveryAdvice Advice => new(Name, Folder);

    /// <summary>The address with which a broker registers. A container learns it only when it starts.</summary>
    public string Registered => $"{Settings.GetValueOrDefault(BrokerConf.BrokerIP1.Name)}:{Node.Port}";

    /// <summary>Whether it runs with the files of another publish, or was started by hand.</summary>
    public bool IsOutdated => Node.Revision is not null && Settings.GetValueOrDefault(BrokerConf.PublishedRevision.Name) != Node.Revision;

    public ReplicaNode Replica => new(Node.Broker!, Address, Registered, Runtime)
    {
        Folder = Folder,
        IsRepaired = OffsetsRepairState.IsAppliedIn(Settings),
        AwaitsAccounts = RunsWithOther(AuthConf.AuthenticationEnabled.Name) || RunsWithOther(BrokerConf.AclEnable.Name),
    };

    public static bool MostAnswer(IEnumerable<RunningNode> nodes) => nodes.Sum(static one => one.Failure is null ? 1 : -1) > 0;

    /// <summary>Whether it still runs with the value of an earlier publish.</summary>
    public bool RunsWithOther(string key) =>
        Failure is null && IsOutdated && Node.Settings.Get(key) is { } recorded && Settings.GetValueOrDefault(key) != recorded;

    /// <summary>Whether this broker registers at that name server. It learns of a new one only when it restarts.</summary>
    public bool Knows(RecordedNode nameServer) => NameServers.Contains(nameServer.Address);
}
