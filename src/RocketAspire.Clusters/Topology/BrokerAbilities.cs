using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Topology;

/// <summary>
/// Decides whether a kind of topic and a mode of a group work on brokers of one release and topology. The plan asks before a node starts or
/// a file is written, and a running cluster is asked before it gets a declaration.
/// </summary>
/// <remarks>
/// Apache's brokers accept most of what they can't do, and separate implementations would disagree on what to refuse. Publishing assumes
/// that every image is Apache's. The commands for single topics and groups check only the release.
/// </remarks>
/// <param name="Name">The subject of a refusal, such as "RocketMQ 4.9.8".</param>
/// <param name="Release">The least release that the brokers have.</param>
internal sealed record BrokerAbilities(string Name, ApacheRelease Release)
{
    public static BrokerAbilities OfEngine { get; } = new("the embedded engine", ApacheRelease.OfEngine);

    /// <summary>Why brokers of a release with Lite topics would not deliver their messages; null when they do.</summary>
    public string? WhyNoLiteTopics { get; init; }

    /// <summary>Whether planned brokers would refuse a long group name. A running broker decides itself, as it may have one.</summary>
    public bool LimitsGroupNames { get; init; }

    /// <summary>Whether there are slaves or followers with the defect of <see cref="ApacheRelease.FailsToCopyKinds"/>.</summary>
    public bool FailsToCopyAttributes { get; init; }

    /// <summary>Whether our nodes only imitate the release. They copy kinds, and their proxy checks them.</summary>
    public bool IsImitated { get; init; }

    /// <summary>The release that a plan's brokers run or imitate; null when it isn't known, and for the embedded engine as it is.</summary>
    public ApacheRelease? Exact { get; init; }

    /// <summary>Where brokers store no kind, a topic takes each kind of message, and a proxy must not check it.</summary>
    public bool StoresKinds => Release.HasPop && (IsImitated || !FailsToCopyAttributes);

    /// <summary>Each topic goes to all masters, so the weakest group decides. An image of an unknown release counts as recent.</summary>
    public static BrokerAbilities Of(Placement placement, IReadOnlyList<BrokerNode> brokers)
    {
        if (IsPlainEngine(placement, brokers)) return OfEngine;
        var imitated = placement.BehaveLike ?? brokers.Select(ImitationOf).FirstOrDefault(static one => one is not null);
        var release = imitated?.Release ?? placement.Release;
        var name = release is null ? "Apache RocketMQ" : $"RocketMQ {release}";
        return new(name, release ?? ApacheRelease.OfEngine)
        {
            WhyNoLiteTopics = WhyNoLiteTopicsOn(name, brokers),
            LimitsGroupNames = release?.LimitsGroupNames != false,
            FailsToCopyAttributes =
                release?.FailsToCopyKinds == true && brokers.CountBy(static one => one.BrokerName).Any(static group => group.Value > 1),
            IsImitated = imitated is not null,
            Exact = release,
        };
    }

    /// <summary>Whether the brokers have Lite topics, and deliver them only with <see cref="LiteBrokers.Settings"/>.</summary>
    public static bool NeedLiteSettings(Placement placement, IReadOnlyList<BrokerNode> brokers) =>
        !IsPlainEngine(placement, brokers) && Of(placement, brokers).Release.HasLiteTopics;

    public IEnumerable<string> Problems(IEnumerable<DeclaredTopic> topics, IEnumerable<DeclaredGroup> groups) =>
        topics.Select(WhyNot).Concat(groups.Select(WhyNot)).OfType<string>();

    public string? WhyNot(DeclaredTopic topic)
    {
        var type = topic.Type ?? topic.Attributes.GetValueOrDefault(TopicAttributes.MessageType);
        var why = type switch
        {
            TopicAttributes.PriorityType => Lacks(
                $"topics of the kind {TopicKind.Priority}", ApacheRelease.FirstWithPriorities, "give urgent messages a topic of their own"),
            TopicAttributes.LiteType => Lacks(
                $"topics of the kind {TopicKind.Lite}", ApacheRelease.FirstWithLiteTopics, "use a Fifo topic with sharding keys")
                ?? WhyNoLiteTopics,
            _ => null,
        };
        foreach (var (name, value) in topic.Attributes)
        {
            why ??= Lacks($"attribute {name}", TopicWrite.FirstReleaseWith(name, value), "leave it out")
                ?? (FailsToCopyAttributes
                    ? $"slaves and followers of {Name} lose their topics when one has the attribute {name}; use another release, or "
                        + "leave it out"
                    : null);
        }

        return why is null ? null : $"topic {topic.Name}: {why}";
    }

    public string? WhyNot(DeclaredGroup group)
    {
        var why = group.Pops == true ? Lacks("pop", ApacheRelease.FirstWithPop, "let the group consume by queues") : null;
        foreach (var name in group.Attributes.Keys) why ??= Lacks($"attribute {name}", GroupWrite.FirstReleaseWith(name), "leave it out");
        if (LimitsGroupNames && group.Name.Length > ApacheRelease.ShortGroupNames)
        {
            why ??= $"the name has {group.Name.Length} characters, and {Name} creates no group with more than "
                + $"{ApacheRelease.ShortGroupNames}; use a shorter name, or RocketMQ 5.3";
        }

        return why is null ? null : $"group {group.Name}: {why}";
    }

    /// <summary>Why brokers that work with the topic don't get its kind; null when they do.</summary>
    public string? WhyWithoutKind(DeclaredTopic topic) =>
        StoresKinds || topic.Kind is null or TopicKind.Normal || WhyNot(topic) is not null ? null
        : Release.HasPop ? $"slaves of {Name} can't copy a kind, so topics get none; a proxy needs enableTopicMessageTypeCheck=false"
        : $"{Name} stores no kind; its topics take each kind";

    private static bool IsPlainEngine(Placement placement, IReadOnlyList<BrokerNode> brokers) =>
        placement is { HasOwnEngine: true, BehaveLike: null } && !brokers.Any(static one => ImitationOf(one) is not null);

    /// <summary>The planner adds the settings for a Lite topic, so only the user can have turned one off.</summary>
    private static string? WhyNoLiteTopicsOn(string name, IReadOnlyList<BrokerNode> brokers)
    {
        if (brokers.Any(static one => one.IsDLedger)) return new OperationException(Refusals.LiteWithDLedger, name).Message;
        var reasons =
            from broker in brokers
            from key in LiteBrokers.Lacking(broker.Conf.Get)
            select $"{broker.Name} has {key}=false, so {name} acknowledges the messages of Lite topics and never delivers them; "
                + "set it to true, or leave the setting out";
        return reasons.FirstOrDefault();
    }

    private static ImitatedRelease? ImitationOf(BrokerNode broker) => broker.Settings.Get(BrokerConf.BehaveLike);

    private string? Lacks(string what, ApacheRelease first, string alternative) =>
        Release < first ? $"{Name} has no {what}; use RocketMQ {first.Major}.{first.Minor} or later, or {alternative}" : null;
}
