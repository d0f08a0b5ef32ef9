using System.Collections.Immutable;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Doctor;

internal sealed record ClusterFacts
{
    public required ImmutableArray<NameServerFacts> NameServers { get; init; }

    public required ImmutableArray<BrokerFacts> Brokers { get; init; }

    /// <summary>Whether the AppHost wrote the brokers' files; otherwise a broker's file is what it says itself.</summary>
    public bool IsGenerated { get; init; } = true;

    /// <summary>The broker groups that the caller knows of.</summary>
    public IReadOnlyList<ExpectedGroup> ExpectedGroups { get; init; } = [];

    /// <summary>One for each broker group whose master answers.</summary>
    public IReadOnlyList<ReplicationReport> Replication { get; init; } = [];

    /// <summary>Whether a proxy is known to come with the cluster. No node tells of one.</summary>
    public bool HasProxy { get; init; }

    /// <summary>Null when the nodes run elsewhere.</summary>
    public MachineFacts? Machine { get; init; }
}

/// <param name="Unreachable">Why it can't be asked; null when it answered.</param>
/// <param name="RegisteredBrokers">Null when it didn't answer.</param>
internal sealed record NameServerFacts(string Name, string Address, string? Unreachable, ClusterInfo? RegisteredBrokers)
{
    public bool IsListening { get; init; }

    /// <summary>The broker groups that have a master, and to which its routes allow no writes.</summary>
    public ImmutableArray<string> Closed { get; init; } = [];
}

internal sealed record BrokerFacts(BrokerNode Node)
{
    /// <summary>Why it can't be asked at its advertised address; null when it answered.</summary>
    public string? Unreachable { get; init; }

    /// <summary>Whether a node that can't be asked takes connections all the same.</summary>
    public bool IsListening { get; init; }

    /// <summary>Why it answers and doesn't tell what it is asked; null when it tells.</summary>
    public string? Refusal { get; init; }

    /// <summary>Whether <see cref="Refusal"/> concerns the account that the user has given.</summary>
    public bool IsAccountRefused { get; init; }

    /// <summary>Its settings in force, as it tells them; null when it doesn't.</summary>
    public PropertiesFile? InForce { get; init; }

    public IReadOnlyDictionary<string, string> Runtime { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>How far its clock is at least ahead of this machine's, or behind; null when unknown. Exact to about a second.</summary>
    public TimeSpan? ClockAhead { get; init; }

    /// <summary>Its topics of the kind Lite. They are read only when its settings keep it from delivering their messages.</summary>
    public IReadOnlyList<string> LiteTopics { get; init; } = [];

    /// <summary>The offsets that are beyond the ends of their queues. Only masters are asked.</summary>
    public IReadOnlyList<OffsetKey> OffsetsBeyondEnd { get; init; } = [];

    /// <summary>Why a master hasn't told its offsets or the ends of its queues; null when it has.</summary>
    public string? WhyOffsetsUnknown { get; init; }

    public ImmutableArray<PortFacts> Ports { get; init; } = [];

    public StoreFacts? Store { get; init; }

    public string Name => Node.Name;
}

/// <param name="What">What it is for: <c>the HA port (listenPort + 1)</c>.</param>
/// <param name="Address"><c>ip:port</c>.</param>
/// <param name="Problem">Why no connection gets through; null when one does.</param>
/// <param name="IsForClients">Whether clients use it; brokers among themselves otherwise.</param>
internal sealed record PortFacts(string What, string Address, string? Problem, bool IsForClients);

/// <param name="WriteProblem">Why nothing can be written there; null when it can.</param>
internal sealed record StoreFacts(string Path, string? WriteProblem, long FreeBytes, long TotalBytes);

/// <param name="LimitBytes">What a control group leaves of it; null when none does.</param>
/// <param name="HeapBytes">The most that one node's heap may take, on average; null for nodes that have none of a fixed size.</param>
internal sealed record MachineFacts(long MemoryBytes, long? LimitBytes, long? HeapBytes, int Nodes);
