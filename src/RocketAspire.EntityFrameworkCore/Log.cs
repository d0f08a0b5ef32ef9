using Microsoft.Extensions.Logging;
using RocketAspire.EntityFrameworkCore.Outbox;

namespace RocketAspire.EntityFrameworkCore;

internal static partial class Log
{
    [LoggerMessage(1, LogLevel.Error, "The relay can't work on {Outbox}, and tries again: {Reason}")]
    public static partial void RelayFailed(ILogger logger, OutboxTarget outbox, string reason, Exception error);

    [LoggerMessage(2, LogLevel.Information, "The relay works on {Outbox} again")]
    public static partial void RelayRecovered(ILogger logger, OutboxTarget outbox);

    [LoggerMessage(EventId = 3, Message = "In {Outbox}, {Count} messages for {Topic} failed, such as {MessageId}. The relay tries them "
        + "again, and later messages of their keys wait: {Reason}")]
    public static partial void SendFailed(
        ILogger logger, LogLevel level, OutboxTarget outbox, int count, string topic, string messageId, string reason);

    [LoggerMessage(4, LogLevel.Debug, "The group {Group} skips {Count} messages whose keys are in its inbox, in a call for {MessageId}")]
    public static partial void DuplicatesSkipped(ILogger logger, string group, int count, string messageId);

    [LoggerMessage(5, LogLevel.Warning, "The inbox of {Context} can't remove its expired keys, and tries again: {Reason}")]
    public static partial void CleanupFailed(ILogger logger, string context, string reason, Exception error);

    [LoggerMessage(6, LogLevel.Warning, "A transient error has ended the transaction of {MessageId}, so {Group} retries it later")]
    public static partial void TransactionFailed(ILogger logger, string group, string messageId);

    [LoggerMessage(7, LogLevel.Warning, "In group {Group}, messages of {First} and {Second} have the same inbox key {Key}, so the inbox "
        + "skips one of them as a duplicate. If they are different events, include the kind of event in the key")]
    public static partial void KeyShared(ILogger logger, string group, string first, string second, string key);
}
