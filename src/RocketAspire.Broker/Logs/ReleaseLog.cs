using Microsoft.Extensions.Logging;

namespace RocketAspire.Broker.Logs;

/// <summary>Explains what the broker does because Apache's does, where the client gets no error that would say why.</summary>
internal static partial class ReleaseLog
{
    private const string AsRelease = ", as in the Apache release that behaveLike names. ";

    [LoggerMessage(
        200, LogLevel.Warning,
        "Transaction {Id} is committed after it had ended, and its message is delivered to {Topic}. "
            + "If a checker rolled it back, let the checker answer \"unknown\" while the local transaction can still commit")]
    public static partial void CommittedAfterEnd(ILogger logger, string id, string topic);

    [LoggerMessage(
        201, LogLevel.Warning,
        "Transaction {Id} is committed again, and {Topic} gets its message again" + AsRelease + "Let the consumers ignore duplicates")]
    public static partial void CommittedTwice(ILogger logger, string id, string topic);

    [LoggerMessage(
        202, LogLevel.Warning,
        "Transaction {Id} ended after a round of checks had passed it, and is checked again" + AsRelease
            + "A commit as the answer delivers its message once more")]
    public static partial void CheckedAfterEnd(ILogger logger, string id);

    [LoggerMessage(
        203, LogLevel.Warning,
        "Transaction {Id} is never checked, because its immunity time of {Seconds} s outlasts all {Rounds} rounds of checks" + AsRelease
            + "Shorten the immunity time, or raise transactionCheckMax")]
    public static partial void NeverChecked(ILogger logger, string id, long seconds, int rounds);

    [LoggerMessage(
        204, LogLevel.Warning,
        "The end of transaction {Id} came after its immunity time and is refused" + AsRelease + "The answer to a check decides it")]
    public static partial void EndTooLate(ILogger logger, string id);

    [LoggerMessage(
        205, LogLevel.Warning,
        "The filter \"{Filter}\" is read without its end, \"{Ignored}\"" + AsRelease
            + "Consumers skip the messages that its beginning doesn't select; use only operators of that release")]
    public static partial void FilterCut(ILogger logger, string filter, string ignored);

    [LoggerMessage(
        209, LogLevel.Warning,
        "The broker ignores the consumer offsets in config/{Ignored}, because enableLmq selects {Selected}" + AsRelease
            + "To keep them, stop the broker and copy the first file to the second name")]
    public static partial void OffsetFileIgnored(ILogger logger, string ignored, string selected);

    [LoggerMessage(
        210, LogLevel.Warning,
        "The offset of group {Group} in {Topic}/{QueueId} is set to {Offset}, but its {Count} popped and unfinished messages still return"
            + AsRelease + "They go to the group's retry topic for pops, which a consumer with queues reads only with ReadPopRetries")]
    public static partial void InvisibleAfterReset(ILogger logger, string group, string topic, int queueId, long offset, int count);

    [LoggerMessage(
        211, LogLevel.Warning,
        "Group {Group} loses retries of {Topic} that its filter \"{Filter}\" doesn't select" + AsRelease
            + "Let a group finish its retries before its filter changes")]
    public static partial void RetryFilteredOut(ILogger logger, string group, string topic, string? filter);

    [LoggerMessage(
        212, LogLevel.Warning,
        "A pop of group {Group} in {Topic} gets {Bytes} bytes in one answer" + AsRelease
            + "Apache's clients and proxy close the connection above 16 MiB, and the messages stay invisible; pop fewer messages at once")]
    public static partial void LargePopAnswer(ILogger logger, string group, string topic, int bytes);

    [LoggerMessage(
        213, LogLevel.Warning,
        "Timed messages of one second reach {Topic}/{QueueId} out of order" + AsRelease
            + "Give messages whose order matters different seconds. The broker logs this only once")]
    public static partial void TimedMessagesReordered(ILogger logger, string topic, int queueId);

    [LoggerMessage(
        214, LogLevel.Warning,
        "A message of a batch with a delivery time never reaches {Topic}" + AsRelease + "Send timed messages one by one")]
    public static partial void TimedBatchLost(ILogger logger, string topic);

    [LoggerMessage(
        215, LogLevel.Warning,
        "Messages for the Lite topics of {Topic} are acknowledged and never delivered" + AsRelease
            + "Set enableLmq=true and enableMultiDispatch=true, and restart the broker")]
    public static partial void LiteWithoutLmq(ILogger logger, string topic);

    [LoggerMessage(
        216, LogLevel.Warning,
        "Client {ClientId} gets messages of the Lite topic {LiteTopic} of {Topic} although it has unsubscribed" + AsRelease
            + "It must give them back, or the next subscriber misses them")]
    public static partial void LiteTopicLeft(ILogger logger, string clientId, string liteTopic, string topic);

    [LoggerMessage(
        217, LogLevel.Warning,
        "The start \"last N\" or \"at a time\" of group {Group} in the Lite topics of {Topic} is ignored" + AsRelease
            + "Start at the first message, at the end or at an offset")]
    public static partial void LiteStartIgnored(ILogger logger, string group, string topic);

    [LoggerMessage(
        218, LogLevel.Warning,
        "The new group {Group} skips {Count} messages of {LiteTopic}, because the first has left the cached part of the log" + AsRelease
            + "Let the subscription start at the first message")]
    public static partial void LiteMessagesSkipped(ILogger logger, string group, int count, string liteTopic);

    [LoggerMessage(
        219, LogLevel.Warning,
        "The reset of group {Group} changes only the queues of {Topic}, and none of its Lite topics" + AsRelease
            + "Subscribe with a start position instead")]
    public static partial void LiteTopicsNotReset(ILogger logger, string group, string topic);

    [LoggerMessage(
        220, LogLevel.Warning,
        "This replica copies no consumer offsets from {Leader}, because a consumer has pulled there" + AsRelease
            + "After a failover, groups repeat or skip messages (apache/rocketmq issue 10284); "
            + "publish with --offsets-repair true or --image-tag 5.3.3")]
    public static partial void OffsetsNotCopied(ILogger logger, string leader);
}
