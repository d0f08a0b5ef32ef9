using System.Security.Cryptography;
using System.Text;

namespace RocketAspire.Protocol.Messages;

/// <remarks>
/// Source: https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/common/src/main/java/org/apache/rocketmq/common/KeyBuilder.java and
/// PopAckConstants.java beside it.
/// </remarks>
internal static class PopTopics
{
    /// <summary>The group whose offsets say from where the revive log is still needed.</summary>
    public const string ReviveGroup = "CID_RMQ_SYS_REVIVE_GROUP";

    /// <summary>Longest name of a retry topic, in bytes: it is a folder's name too.</summary>
    public const int MaxRetryLength = 255;

    private const string RevivePrefix = TopicNames.SystemPrefix + "REVIVE_LOG_";
    private const char SeparatorV1 = '_';
    private const char SeparatorV2 = '+';

    // With the prefix, a separator and the longest topic, it makes the longest name.
    private const int ShortGroupLength = 120;
    private const int HashBytes = 16;

    /// <summary>Where check points and acknowledgements are written down.</summary>
    public static string ReviveLog(string cluster) => RevivePrefix + cluster;

    /// <summary>Where a group's messages go that were popped and not acknowledged in time.</summary>
    /// <param name="v2">The newer form, in which a topic and a group can be told apart again.</param>
    public static string Retry(string topic, string group, bool v2) =>
        $"{TopicNames.RetryPrefix}{group}{(v2 ? SeparatorV2 : SeparatorV1)}{topic}";

    /// <summary>
    /// The name under which our broker stores a group's pop retry topic. Where the name is too long for a folder, a short form of the
    /// group replaces the group. Clients keep using the long name.
    /// </summary>
    /// <remarks>The short form has the group's first 88 characters and a hash of the group.</remarks>
    public static string Stored(string topic, string group) =>
        topic.Length > MaxRetryLength && group.Length > ShortGroupLength && After(topic, group) is { } normal
            ? Retry(normal, Shortened(group), IsRetryV2(topic))
            : topic;

    /// <summary>The name under which a broker stores the group's retries of the topic.</summary>
    public static string StoredRetry(string topic, string group, bool v2) => Stored(Retry(topic, group, v2), group);

    public static bool IsRetry(string topic) => topic.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal);

    public static bool IsRetryV2(string topic) => IsRetry(topic) && topic.Contains(SeparatorV2);

    /// <summary>The normal topic behind a group's pop retry topic; any other name as it is.</summary>
    public static string Normal(string topic, string group) =>
        After(topic, group) ?? (group.Length > ShortGroupLength && IsRetry(topic) ? After(topic, Shortened(group)) : null) ?? topic;

    private static string Shortened(string group) =>
        group[..(ShortGroupLength - (2 * HashBytes))] + Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(group)), 0, HashBytes);

    /// <summary>What follows the group in the name of its retry topic; null for any other name.</summary>
    private static string? After(string topic, string group)
    {
        if (!IsRetry(topic) || topic.Length <= TopicNames.RetryPrefix.Length + group.Length + 1) return null;
        var separator = topic[TopicNames.RetryPrefix.Length + group.Length];
        return
            string.CompareOrdinal(topic, TopicNames.RetryPrefix.Length, group, 0, group.Length) == 0
            && separator is SeparatorV1 or SeparatorV2
            ? topic[(TopicNames.RetryPrefix.Length + group.Length + 1)..]
            : null;
    }
}
