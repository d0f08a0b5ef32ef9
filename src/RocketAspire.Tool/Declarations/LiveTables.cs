using System.Collections.Immutable;
using RocketAspire.Client;
using RocketAspire.Clusters.Declarations;
using RocketAspire.Clusters.Topology;
using RocketAspire.Operations;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Tool.Declarations;

/// <summary>The applications' topics and groups on each master of a cluster.</summary>
internal sealed record LiveTables(IReadOnlyList<DeclaredMaster> Masters)
{
    /// <summary>Apache's proxies and clients create these for themselves.</summary>
    private static readonly string[] OfApache = ["CLIENT_INNER_PRODUCER", MessagePuller.DefaultGroup];

    /// <summary>Selects the names that the command may see and change.</summary>
    public Predicate<string> Owns { get; init; } = static _ => true;

    public IEnumerable<string> TopicNames => Masters.SelectMany(static one => one.Tables.Topics.Values)
        .Where(static one => TopicSummary.KindOf(one) is not (TopicKind.System or TopicKind.Retry or TopicKind.DeadLetter))
        .Select(static one => one.TopicName)
        .Except(Masters.SelectMany(static one => Lookup.OwnTopics(one.Broker.Cluster, one.Broker.BrokerName)))
        .Where(name => Owns(name)).Order(StringComparer.Ordinal);

    public IEnumerable<string> Groups => Masters.SelectMany(static one => one.Tables.Groups.Keys)
        .Where(static name => !GroupNames.IsSystem(name) && !name.StartsWith("RocketAspire", StringComparison.Ordinal))
        .Except(OfApache).Where(name => Owns(name)).Order(StringComparer.Ordinal);

    /// <summary>Older brokers store no kind and no order, so their export must not claim the defaults.</summary>
    private bool Is50 => Masters.All(static one => one.Release.Is50);

    /// <summary>Each master must answer, because a missing one would look like drift or hide it.</summary>
    public static async Task<LiveTables> ReadAsync(OperationContext call, IReadOnlyList<DeclaredTopic> declared)
    {
        await Lookup.ClusterAsync(call, isNeeded: true);
        var masters = await Lookup.AllMastersAsync(call, []);
        return new(await Task.WhenAll(masters.Select(master => DeclaredMaster.ReadAsync(call, master, declared))));
    }

    /// <summary>Leaves out a setting on which the brokers disagree, so that applying the result changes nothing.</summary>
    public DeclaredTopic DescribeTopic(string name, Action<string> note)
    {
        var holders = Masters.Where(one => one.Tables.Topics.ContainsKey(name)).ToList();
        var configs = holders.ConvertAll(one => one.Tables.Topics[name]);
        // From 5.0 on only the attribute is the kind. Giving it to a topic with the older flag would make a proxy refuse plain messages.
        var kinds =
            holders.Zip(configs, static (one, config) => TopicSummary.KindOf(one.Release.Is50 ? config with { Order = false } : config));
        var attributes = Common(configs.Select(static one => one.Attributes));
        // A kind can't express the types MIXED and UNSPECIFIED, so these stay attributes.
        var isMixed = attributes.GetValueOrDefault(TopicAttributes.MessageType) is "MIXED" or "UNSPECIFIED";
        var (queues, kind) = (Agreed(configs.Select(static one => one.WriteQueueNums), "queues"), Agreed(kinds, "kind"));
        var isOutOfRange = queues is < 1 or > DeclaredTopic.MaxQueues;
        if (isOutOfRange)
            note($"topic {name} has {queues} queues, and a file allows 1 to {DeclaredTopic.MaxQueues}, so it leaves that out");
        return new(name)
        {
            Queues = isOutOfRange ? null : queues,
            Kind = isMixed || (kind == TopicKind.Normal && !Is50) ? null : kind,
            Permission = Agreed(configs.Select(static one => one.Perm & PermName.ReadWrite), "permission"),
            Brokers = Masters.Except(holders).All(static one => one.IsDrained) ? []
                : holders.ConvertAll(static one => one.Broker.BrokerName),
            Attributes = isMixed ? attributes : attributes.Remove(TopicAttributes.MessageType),
        };

        T? Agreed<T>(IEnumerable<T> values, string setting) where T : struct => OneValue(values, $"{setting} of topic {name}", note);
    }

    public DeclaredGroup DescribeGroup(string name, Action<string> note)
    {
        var configs = Masters.Select(one => one.Tables.Groups.GetValueOrDefault(name)).OfType<SubscriptionGroupConfig>().ToList();
        if (configs.Count < Masters.Count) note($"group {name} is only on some brokers; apply puts it on all");
        return new(name)
        {
            IsOrdered = Is50 ? Agreed(configs.Select(static one => one.ConsumeMessageOrderly), "ordered") : null,
            MaxRetries = Agreed(configs.Select(static one => one.RetryMaxTimes), "maxRetries") is >= 0 and var retries ? retries : null,
            MayConsume = Agreed(configs.Select(static one => one.ConsumeEnable), "consume"),
            Attributes = Common(configs.Select(static one => one.Attributes)),
        };

        T? Agreed<T>(IEnumerable<T> values, string setting) where T : struct => OneValue(values, $"{setting} of group {name}", note);
    }

    private static T? OneValue<T>(IEnumerable<T> values, string what, Action<string> note) where T : struct
    {
        if (values.Distinct().ToList() is [var only]) return only;
        note($"the brokers disagree on {what}, so the file leaves that out");
        return null;
    }

    private static ImmutableSortedDictionary<string, string> Common(IEnumerable<SortedDictionary<string, string>?> tables) =>
        tables.Select(static one => (one ?? []).AsEnumerable()).Aggregate(Enumerable.Intersect)
            .ToImmutableSortedDictionary(StringComparer.Ordinal);
}
