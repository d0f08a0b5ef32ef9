using RocketAspire.Client;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations;

/// <summary>
/// How a broker group records that it is drained. All of it stands in the table of topics, which survives restarts and which slaves and
/// followers copy. The published <c>setup.sh</c> reads the same name and flag.
/// </summary>
/// <remarks>
/// The broker's own permission wouldn't do: a name server forgets a wiped one, and a read-only broker refuses failed messages. A client
/// that creates a topic by request, and mqadmin, can open a topic on a drained group; the next drain closes it. Static topics ignore
/// permissions.
/// </remarks>
internal static class DrainMark
{
    /// <summary>A read-only topic that only drained groups have.</summary>
    public const string Topic = TopicNames.DrainMark;

    /// <summary>
    /// A bit of a topic's system flag that brokers store and don't use: the drain has closed this topic. On <see cref="Topic"/> it says
    /// that the drain has turned the automatic creation of topics off.
    /// </summary>
    public const int Flag = 1 << 16;

    /// <summary>The next bit: a rolling restart has closed this topic, and opens it when the group acknowledges messages again.</summary>
    private const int RestartFlag = 1 << 17;

    public const int BothFlags = Flag | RestartFlag;

    public static bool IsOn(IReadOnlyDictionary<string, TopicConfig> topics) => topics.ContainsKey(Topic);

    public static bool IsWritable(TopicConfig topic) => (topic.Perm & PermName.Write) != 0 && topic.WriteQueueNums > 0;

    /// <summary>
    /// Returns the topic outside of the write routes. A retry topic keeps its permission, without which brokers refuse failed messages.
    /// </summary>
    public static TopicConfig Close(TopicConfig topic) =>
        !IsWritable(topic) ? topic
        : PopTopics.IsRetry(topic.TopicName) ? topic with { WriteQueueNums = 0, TopicSysFlag = topic.TopicSysFlag | Flag }
        : topic with { Perm = topic.Perm & ~PermName.Write, TopicSysFlag = topic.TopicSysFlag | Flag };

    /// <summary>Returns a writable topic outside of the write routes, with the mark of a restart.</summary>
    public static TopicConfig CloseForRestart(TopicConfig topic) =>
        topic with { Perm = topic.Perm & ~PermName.Write, TopicSysFlag = topic.TopicSysFlag | RestartFlag };

    public static bool IsClosedForRestart(TopicConfig topic) => (topic.TopicSysFlag & RestartFlag) != 0;

    /// <summary>Returns the topic as it was before <see cref="Close"/> or <see cref="CloseForRestart"/>.</summary>
    public static TopicConfig Open(TopicConfig topic) =>
        (topic.TopicSysFlag & BothFlags) == 0 || topic.TopicName == Topic ? topic
        : PopTopics.IsRetry(topic.TopicName)
            ? topic with { WriteQueueNums = topic.ReadQueueNums, TopicSysFlag = topic.TopicSysFlag & ~BothFlags }
            : topic with { Perm = topic.Perm | PermName.Write, TopicSysFlag = topic.TopicSysFlag & ~BothFlags };
}
