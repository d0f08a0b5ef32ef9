using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Operations.Health;
using RocketAspire.Operations.Lag;
using RocketAspire.Operations.Timelines;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Console.Cluster;

/// <param name="Problem">Why the name server didn't answer; null when it did.</param>
public sealed record NameServerState(string Address, string? Problem, TimeSpan Took, IReadOnlyList<string> Brokers)
{
    /// <summary>Null unless an AppHost has named it.</summary>
    public string? Name { get; init; }

    /// <summary>The brokerClusterNames that it knows, also those that are not selected.</summary>
    public IReadOnlyList<string> Clusters { get; init; } = [];

    public bool Answers => Problem is null;

    public int Nodes => Brokers.Count;
}

public enum BrokerHealth
{
    Up,

    /// <summary>The broker is registered but doesn't answer.</summary>
    Silent,

    /// <summary>The broker refuses this console's account.</summary>
    Refusing,

    /// <summary>The broker was registered earlier and no longer is.</summary>
    Gone,
}

public sealed record BrokerState
{
    public required string Cluster { get; init; }

    /// <summary>The group's name (brokerName).</summary>
    public required string Group { get; init; }

    /// <summary>0 is the master.</summary>
    public required long Id { get; init; }

    /// <summary>The broker's own <c>ip:port</c>, also while it is registered under <see cref="SharedAddress"/>.</summary>
    public required string Address { get; init; }

    /// <summary>Null for a broker that has never answered, and for one with controllers that no AppHost has named.</summary>
    public string? KnownName { get; init; }

    public string Name => KnownName ?? Address;

    public BrokerHealth Health { get; init; }

    public bool Answers => Health is BrokerHealth.Up or BrokerHealth.Refusing;

    /// <summary>Whether a broker that is gone from the name servers answers at its address.</summary>
    public bool StillRuns { get; init; }

    public bool IsExpected { get; init; }

    /// <summary>Why the broker didn't answer.</summary>
    public string? Problem { get; init; }

    /// <summary>Why the broker refuses this console; else null.</summary>
    public AclRefusal? Refusal { get; init; }

    /// <summary>Whether the group elects its master by Raft.</summary>
    public bool Elects { get; init; }

    /// <summary>Whether any node of its group can become the master, by Raft or through controllers.</summary>
    public bool IsElected { get; init; }

    /// <summary>The further address at which a leader of our engine answers. It moves to the next leader.</summary>
    public string? SharedAddress { get; init; }

    public bool IsAt(string? address) => Address == address || (address is not null && SharedAddress == address);

    /// <summary>The broker's runtime information under Apache's keys; empty without an answer.</summary>
    public IReadOnlyDictionary<string, string> Runtime { get; init; } = new Dictionary<string, string>();

    internal IReadOnlyDictionary<string, string> DiskSettings { get; init; } = new Dictionary<string, string>();

    /// <summary>Why a broker that runs has not reported its runtime information; else null.</summary>
    public string? RuntimeProblem { get; init; }

    /// <summary>Whether <see cref="Runtime"/> is the answer to an earlier poll, because the broker takes long for it.</summary>
    public bool IsRuntimeLate { get; init; }

    internal DateTimeOffset? RuntimeAt { get; init; }

    /// <summary>How far the broker's clock is ahead of the console's; null when unknown.</summary>
    public TimeSpan? ClockAhead { get; init; }

    /// <summary>The address and clock difference of a broker whose clock is noticeably wrong; else null.</summary>
    public string? WrongClock => ClockAhead?.Duration() <= ClockRule.Noticeable ? null
        : ClockAhead is { } ahead ? $"{Address} {(ahead > TimeSpan.Zero ? "+" : "−")}{Text.Format.Span(ahead.Duration())}" : null;

    public bool IsMaster => Id == 0;

    /// <summary>The role in metrics. With controllers, Apache calls the nodes master and slave.</summary>
    public string Role => RoleOf(Elects);

    /// <summary>The role as the terminal and Aspire's dashboard name it, in English, which pages translate.</summary>
    public string Title => IsElected && !Answers && !StillRuns ? "down" : RoleOf(IsElected);

    public string Version => Runtime.GetValueOrDefault("brokerVersionDesc") ?? "";

    /// <summary>Messages per second over the last ten seconds; null when unknown.</summary>
    public double? PutRate => Runtime.PutRate;

    public double? GetRate => Runtime.GetRate;

    /// <summary>The end offset of the commit log in bytes; null when unknown.</summary>
    public long? LogEnd => Runtime.LogEnd;

    public long? PutToday => Number("msgPutTotalTodayNow") - Number("msgPutTotalTodayMorning");

    public long? GetToday => Number("msgGetTotalTodayNow") - Number("msgGetTotalTodayMorning");

    public long? PutYesterday => Number("msgPutTotalTodayMorning") - Number("msgPutTotalYesterdayMorning");

    public long? GetYesterday => Number("msgGetTotalTodayMorning") - Number("msgGetTotalYesterdayMorning");

    /// <summary>The used part of the commit log's disk, 0 to 1.</summary>
    public double? DiskUsed => Runtime.DiskUsed;

    /// <summary>The disk problem that prevents the broker from storing messages; else null. Apache's brokers don't report it.</summary>
    public string? StoreProblem => Runtime.StoreProblem;

    /// <summary>Why a slave or follower that answers doesn't keep up with its leader; else null.</summary>
    internal string? WhyBehind { get; init; }

    /// <summary>Whether the broker does its part: it answers, can store, and as a replica keeps up.</summary>
    internal bool Works => Health == BrokerHealth.Up && StoreProblem is null && WhyBehind is null;

    /// <summary>Whether today's counts may lack messages, because the counters start anew with the broker.</summary>
    internal bool IsTodayPartial => !CountsSince("Today", days: 1);

    internal bool IsYesterdayPartial => !CountsSince("Yesterday", days: 2);

    /// <summary>A broker doesn't report its time zone, but a count from a day's midnight shows that it ran then.</summary>
    private bool CountsSince(string day, int days) =>
        Number("bootTimestamp") is not { } boot
        || Number($"msgPutTotal{day}Morning") > 0
        || BrokerClock.Of(Runtime)?.AddDays(-days).ToUnixTimeMilliseconds() >= boot
        || LogEnd == 0
        || (Number("commitLogMinOffset") == 0 && Number("earliestMessageTimeStamp") >= boot);

    private string RoleOf(bool elects) => (elects, IsMaster) switch
    {
        (true, true) => "leader",
        (true, false) => "follower",
        (false, true) => "master",
        _ => "slave",
    };

    private long? Number(string key) =>
        long.TryParse(Runtime.GetValueOrDefault(key), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var value)
            ? value
            : null;
}

/// <summary>The brokers with one brokerName: a master and its replicas.</summary>
public sealed record BrokerGroupState(string Cluster, string Name, IReadOnlyList<BrokerState> Nodes)
{
    /// <summary>Whether its name servers keep clients from sending to it, although it has a master.</summary>
    public bool IsClosed { get; init; }

    public bool Elects => Nodes.Any(static node => node.IsElected);

    public BrokerState? Master => Nodes.FirstOrDefault(static node => node is { IsMaster: true, Answers: true });

    /// <summary>The bytes of the master's log that a node lacks; null when an offset is unknown or from another poll.</summary>
    public long? Lag(BrokerState node) =>
        Master is { LogEnd: { } end, IsRuntimeLate: false } master && node != master && node is { LogEnd: { } have, IsRuntimeLate: false }
            ? Math.Max(0, end - have)
            : null;
}

public sealed record ProducerClient(
    string Group,
    string ClientId,
    string Address,
    string Language,
    int Version,
    DateTimeOffset LastSeen,
    IReadOnlyList<string> Brokers
);

/// <summary>The progress of a consumer group in a topic, summed over all brokers.</summary>
/// <param name="LastConsumed">The store time of the last consumed message, from the queue with backlog that is furthest behind; null
/// without backlog.</param>
public sealed record TopicProgress(string Group, string Topic, long Stored, long Consumed, DateTimeOffset? LastConsumed);

/// <summary>The state of the cluster at the last poll. Immutable.</summary>
/// <remarks>
/// It names the broker groups that it lacks, because a lost master would otherwise look like a backlog that was consumed. Pages show a dash
/// for an unread figure and a lower bound for an incomplete sum, and metrics and charts omit both.
/// </remarks>
public sealed record ClusterSnapshot
{
    public static ClusterSnapshot Empty { get; } = new();

    /// <summary>The time of the poll; the default value before the first poll has ended.</summary>
    public DateTimeOffset At { get; init; }

    /// <summary>Why the last poll failed; else null. After a failure all other members keep their last values.</summary>
    public Exception? Problem { get; init; }

    /// <summary>Error messages of the requests that failed in an otherwise successful poll.</summary>
    public IReadOnlyList<string> Gaps { get; init; } = [];

    public IReadOnlyList<NameServerState> NameServers { get; init; } = [];

    public string? SelectedCluster { get; init; }

    /// <summary>The clusters that the name servers know, when the selected one is not among them; else empty.</summary>
    public IReadOnlyList<string> ClustersInstead => SelectedCluster is null || Groups.Count > 0 ? []
        : [.. NameServers.SelectMany(static server => server.Clusters).Distinct().Order(StringComparer.Ordinal)];

    /// <summary>Whether two name servers have brokers but none in common, as those of different clusters do.</summary>
    public bool MixesClusters => NameServers.Where(static server => server.Nodes > 0).ToList() is var filled
        && filled.Exists(one => filled.Exists(other => !one.Brokers.Intersect(other.Brokers).Any()));

    public IReadOnlyList<BrokerGroupState> Groups { get; init; } = [];

    /// <summary>The losses and elections since the console's start, the oldest first.</summary>
    public IReadOnlyList<NodeEvent> Events { get; init; } = [];

    public IReadOnlyList<TopicSummary> Topics { get; init; } = [];

    public IReadOnlyList<GroupSummary> ConsumerGroups { get; init; } = [];

    /// <summary>The number of unconsumed messages by consumer group.</summary>
    public IReadOnlyDictionary<string, long> Backlog { get; init; } = new Dictionary<string, long>();

    public IReadOnlyList<TopicProgress> Progress { get; init; } = [];

    public DateTimeOffset ProgressAt { get; init; }

    /// <summary>The broker groups that are missing in <see cref="Progress"/>, because no master of theirs answered.</summary>
    public IReadOnlyList<string> Unread { get; init; } = [];

    /// <summary>By consumer group, those of <see cref="Unread"/> that may have offsets of it.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> UnreadOf { get; init; } = new Dictionary<string, IReadOnlyList<string>>();

    public IReadOnlyDictionary<string, GroupRow> GroupRows { get; init; } = new Dictionary<string, GroupRow>();

    /// <summary>Only the topics that pages show, or will show first.</summary>
    public IReadOnlyDictionary<string, TopicRow> TopicRows { get; init; } = new Dictionary<string, TopicRow>();

    public IReadOnlyDictionary<string, DeadLetterStock> KeptDeadLetters { get; init; } = new Dictionary<string, DeadLetterStock>();

    public IReadOnlyList<ControllerState> Controllers { get; init; } = [];

    /// <summary>The replicas of each broker group as the leading controller knows them; empty without one.</summary>
    public IReadOnlyDictionary<string, GroupReplicas> Replicas { get; init; } = new Dictionary<string, GroupReplicas>();

    public IReadOnlyList<ProducerClient> Producers { get; init; } = [];

    /// <summary>The broker groups whose masters run and have not listed their producers.</summary>
    public IReadOnlyList<string> UnknownProducers { get; init; } = [];

    /// <summary>The number of dead letters that each consumer group has ever had; null until those of all groups were counted.</summary>
    public IReadOnlyDictionary<string, long>? DeadLetters { get; init; }

    public static bool IsSystemGroup(string group) => GroupNames.IsSystem(group) || group == MessagePuller.DefaultGroup;

    /// <summary>The name of the group to which a broker belongs; the address of a broker that is gone.</summary>
    public string GroupOf(string address) => Nodes.FirstOrDefault(node => node.IsAt(address))?.Group ?? address;

    public IEnumerable<BrokerState> Nodes => Groups.SelectMany(static group => group.Nodes);

    /// <summary>Whether a group is known only by its name, because it stopped before this console started.</summary>
    public bool LacksNodes => Groups.Any(static group => group.Nodes.Count == 0);

    /// <summary>The number of brokers that should run. A group that is known only by its name has at least one.</summary>
    public int LeastNodes => Groups.Sum(static group => Math.Max(1, group.Nodes.Count));

    public AclRefusal? Refusal => Nodes.Select(static node => node.Refusal).FirstOrDefault(static refusal => refusal is not null);

    /// <summary>Conflicting settings between members, by consumer group. Apache's brokers don't report them.</summary>
    public IReadOnlyDictionary<string, string> GroupConflicts =>
        Nodes.SelectMany(static node => BrokerTroubles.GroupsOf(node.Runtime))
            .DistinctBy(static conflict => conflict.Key)
            .ToDictionary(StringComparer.Ordinal);

    /// <summary>The addresses of the masters that answer, by the names of their groups.</summary>
    public IReadOnlyDictionary<string, string> Masters =>
        Groups.Where(static group => group.Master is not null).DistinctBy(static group => group.Name)
            .ToDictionary(static group => group.Name, static group => group.Master!.Address, StringComparer.Ordinal);

    public bool LacksLeadingController => Controllers.Count > 0 && !Controllers.Any(static controller => controller.IsLeader);

    /// <summary>Whether the figures come from the last poll. Else they are old or missing, and pages show them as unknown.</summary>
    public bool IsCurrent => Problem is null && ProgressAt != default && Groups.Count > 0 && Refusal is null;

    /// <summary>Whether sums over the cluster lack a part of it.</summary>
    public bool IsPartial => !IsCurrent || Unread.Count > 0;

    /// <summary>Whether the sums of the rates lack a broker.</summary>
    public bool AreRatesPartial => IsPartial || Nodes.Any(static node => node is { Health: BrokerHealth.Up, PutRate: null });

    public long? TotalBacklog => IsCurrent ? GroupRows.Values.Sum(static row => row.Backlog) : null;

    public double? PutRate => IsCurrent ? Nodes.Where(static node => node.IsMaster).Sum(static node => node.PutRate) : null;

    public double? GetRate => IsCurrent ? Nodes.Sum(static node => node.GetRate) : null;

    internal UnevenTopics? Uneven { get; init; }

    /// <summary>The consumer groups of which <see cref="Progress"/> omits queues. Their rows get these in turns.</summary>
    internal HashSet<string> Shortened { get; init; } = [];

    /// <summary>The sum of the queues' end offsets, for each topic in which a group has offsets.</summary>
    internal Dictionary<string, long> StoredByTopic() =>
        Progress.AggregateBy(static row => row.Topic, 0L, static (most, row) => Math.Max(most, row.Stored)).ToDictionary();

    /// <summary>Sorts by the backlog that needs attention. The other topics keep their order, so that their rows don't move.</summary>
    internal IEnumerable<TopicSummary> RankedTopics()
    {
        var backlogs = GroupRows.Where(static group => group.Value.NeedsAttention && !IsSystemGroup(group.Key))
            .SelectMany(static group => group.Value.Topics)
            .ToLookup(static one => one.Topic, static one => one.Backlog);
        return Topics.OrderByDescending(topic => backlogs[topic.Name].Sum());
    }
}
