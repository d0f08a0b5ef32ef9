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
        + "skips one of them as a duplicate. If they are different events, give them keys that name the kind of event")]
    public static partial void KeyShared(ILogger logger, string group, string first, string second, string key);

    [LoggerMessage(10, LogLevel.Warning, "In {Outbox}, the relay sends messages of a context that was made with new. They have the default "
        + "serializer, and later messages can overtake them. Take the context from the application's services")]
    public static partial void RowsAdopted(ILogger logger, OutboxTarget outbox);

    [LoggerMessage(11, LogLevel.Warning, "The application stops, and {Outbox} may have unsent messages. The next relay sends them")]
    public static partial void StopsWithUnsent(ILogger logger, OutboxTarget outbox);

    [LoggerMessage(13, LogLevel.Error, "In group {Group}, a middleware gives the handler other services than the inbox has, so the inbox "
        + "neither saves the handler's changes nor commits them with the key. Add this middleware before UseInbox")]
    public static partial void HandlerOutsideInbox(ILogger logger, string group);

    [LoggerMessage(14, LogLevel.Error, "In group {Group}, a middleware calls the handler again after it has succeeded, so the inbox "
        + "commits the effect of both calls. If that is a retry, add this middleware before UseInbox")]
    public static partial void HandlerRepeated(ILogger logger, string group);

    [LoggerMessage(16, LogLevel.Warning, "A context made with new has stored messages for the connection '{Connection}' in the table of "
        + "{Context}, and no relay sends them. Pass the name of a registered outbox to PublishTo, and correct these rows")]
    public static partial void RowsForgotten(ILogger logger, string context, string connection);

    [LoggerMessage(17, LogLevel.Warning, "With a database in memory, {Outbox} sends a message only if EF commits it. For a transaction "
        + "that you commit outside of EF, let the test use a SQLite file")]
    public static partial void ForeignTransactionInMemory(ILogger logger, OutboxTarget outbox);

    [LoggerMessage(19, LogLevel.Warning, "The handlers and requests of {Context} share one SQLite connection, so they fail when their "
        + "transactions overlap. Let the test use a SQLite file")]
    public static partial void ConnectionShared(ILogger logger, string context);

    [LoggerMessage(23, LogLevel.Warning, "Messages can fail, because {Reason}")]
    public static partial void ModelMayFail(ILogger logger, string reason);

    [LoggerMessage(31, LogLevel.Warning, "{Context} has given up {Count} published messages that it hasn't saved, such as {MessageId} for "
        + "{Topic}, so they are lost. Call SaveChanges after Publish, and before a commit outside of EF")]
    public static partial void MessagesNotSaved(ILogger logger, string context, int count, string messageId, string topic);
}
