using Microsoft.Extensions.Logging;

namespace RocketAspire.Client;

internal static partial class Log
{
    [LoggerMessage(1, LogLevel.Warning, "{What} failed: {Reason}. The client tries again soon")]
    public static partial void RoundFailed(ILogger logger, string what, string reason);

    [LoggerMessage(2, LogLevel.Warning, "Broker {Address} refused the heartbeat of group {Group} with code {Code}: {Remark}")]
    public static partial void HeartbeatRefused(ILogger logger, string address, string group, int code, string? remark);

    [LoggerMessage(4, LogLevel.Debug, "Broker {Broker} did not store a message for {Topic}: {Reason}. The producer tries again")]
    public static partial void SendRetried(ILogger logger, string topic, string broker, string reason);

    [LoggerMessage(
        5,
        LogLevel.Warning,
        "Broker {Broker} did not confirm the end of transaction {Transaction} ({State}): {Reason}. It will check the transaction"
    )]
    public static partial void EndNotDelivered(ILogger logger, string transaction, string state, string broker, string reason);

    [LoggerMessage(6, LogLevel.Warning, "The checker failed for transaction {Transaction}. The broker will ask again")]
    public static partial void CheckerFailed(ILogger logger, string transaction, Exception exception);

    [LoggerMessage(7, LogLevel.Warning, "Broker {Broker} checks transaction {Transaction}, and the client can't answer: {Reason}")]
    public static partial void CheckNotAnswered(ILogger logger, string broker, string transaction, string reason);

    [LoggerMessage(8, LogLevel.Debug, "The reply to request {Correlation} arrived after its timeout")]
    public static partial void LateReply(ILogger logger, string? correlation);

    [LoggerMessage(9, LogLevel.Warning, "Producer {Group} stops, although {Count} sends did not end within {GraceMs} ms")]
    public static partial void SendsUnfinished(ILogger logger, string group, int count, long graceMs);

    [LoggerMessage(11, LogLevel.Warning, "Offset {Asked} of queue {Queue} is outside of {Min}..{Max}. The consumer continues at {Next}")]
    public static partial void OffsetCorrected(ILogger logger, MessageQueue queue, long asked, long next, long min, long max);

    [LoggerMessage(13, LogLevel.Debug, "The consumer starts reading queue {Queue}")]
    public static partial void QueueAdded(ILogger logger, MessageQueue queue);

    [LoggerMessage(200, LogLevel.Information, "Consumer {Group} now reads {Count} queues of {Topic}")]
    public static partial void QueuesChanged(ILogger logger, string group, int count, string topic);

    [LoggerMessage(201, LogLevel.Information,
        "The consumer's stop ended the handler of message {Message} of {Queue}. The group receives the message again")]
    public static partial void HandlerStopped(ILogger logger, string message, MessageQueue queue);

    [LoggerMessage(202, LogLevel.Warning, "Consumer {Group} has no handler for message {Message} with topic {Topic} and tag {Tag}. It "
        + "retries the message, because another instance may have one. If none has, add one with AddRocketMQConsumer")]
    public static partial void NoHandler(ILogger logger, string group, string message, string topic, string? tag);

    [LoggerMessage(205, LogLevel.Information, "Consumer {Group} skips the messages of {Topic} with the tag {Tag}, which has no handler")]
    public static partial void TagSkipped(ILogger logger, string group, string topic, string tag);

    [LoggerMessage(203, LogLevel.Warning, "Consumer {Group} has no handler for {Messages} of its configured subscriptions. {Consequence}")]
    public static partial void DeclaredWithoutHandler(ILogger logger, string group, string messages, string consequence);

    [LoggerMessage(14, LogLevel.Debug, "The consumer releases queue {Queue}")]
    public static partial void QueueReleased(ILogger logger, MessageQueue queue);

    [LoggerMessage(16, LogLevel.Warning, "Another consumer has locked queue {Queue}")]
    public static partial void LockLost(ILogger logger, MessageQueue queue);

    [LoggerMessage(26, LogLevel.Warning, "Topic {Topic} doesn't exist. The consumer waits until it is created")]
    public static partial void TopicMissing(ILogger logger, string topic);

    [LoggerMessage(18, LogLevel.Warning,
        "The handler failed for message {Message} of {Queue} after {Times} earlier attempts in group {Group}; {Next}")]
    public static partial void HandlerFailed(
        ILogger logger, string message, MessageQueue queue, int times, string group, string next, Exception error);

    [LoggerMessage(
        19,
        LogLevel.Warning,
        "The handler has processed message {Message} of {Queue} for over {LimitMs} ms. The consumer cancels it and returns the message "
            + "for a retry"
    )]
    public static partial void HandlerTimedOut(ILogger logger, string message, MessageQueue queue, long limitMs);

    [LoggerMessage(20, LogLevel.Warning, "The broker did not take back message {Message} of {Queue}: {Reason}")]
    public static partial void NotSentBack(ILogger logger, string message, MessageQueue queue, string reason);

    [LoggerMessage(71, LogLevel.Warning, "Message {Message} goes to the dead letters without its reason '{Reason}': {Problem}")]
    public static partial void ReasonNotStored(ILogger logger, string message, string reason, string problem);

    [LoggerMessage(21, LogLevel.Warning, "The handler failed for message {Message} of {Queue}, and no retry follows. "
        + "This member drops it, because broadcasting has no dead letters")]
    public static partial void BroadcastLost(ILogger logger, string message, MessageQueue queue);

    [LoggerMessage(22, LogLevel.Error, "The consumer could not apply the handler's result in queue {Queue}")]
    public static partial void OutcomeFailed(ILogger logger, MessageQueue queue, Exception exception);

    [LoggerMessage(
        23,
        LogLevel.Warning,
        "Consumer {Group} stops, although its handlers still process {Count} messages, which will be delivered again: {Messages}"
    )]
    public static partial void HandlersUnfinished(ILogger logger, string group, int count, string messages);

    [LoggerMessage(24, LogLevel.Information, "An operator reset the offsets of group {Group} in {Count} queues of {Topic}")]
    public static partial void OffsetsReset(ILogger logger, string group, int count, string topic);

    [LoggerMessage(
        25,
        LogLevel.Debug,
        "Broker {Address} keeps its connection and doesn't answer. The client moves {Count} sends and pulls to other brokers"
    )]
    public static partial void BrokerSilent(ILogger logger, string address, int count);

    [LoggerMessage(27, LogLevel.Warning, "An observer of spans or metrics failed. The observed message is not affected")]
    public static partial void ObserverFailed(ILogger logger, Exception exception);

    [LoggerMessage(28, LogLevel.Warning,
        "The handler has processed message {Message} of {Queue} for over {LimitMs} ms. Its queue waits, other queues continue")]
    public static partial void QueueWaitsForHandler(ILogger logger, string message, MessageQueue queue, long limitMs);

    [LoggerMessage(29, LogLevel.Error,
        "Consumer {Group} leaves the group, because {Count} handlers hang. Other members get its queues until some of the handlers end")]
    public static partial void HandlersHung(ILogger logger, string group, int count);

    [LoggerMessage(30, LogLevel.Information, "Consumer {Group} joins the group again, because hung handlers have ended")]
    public static partial void MembershipResumed(ILogger logger, string group);

    [LoggerMessage(31, LogLevel.Error, "Consumer {Group}: another client also uses the id {ClientId}. Both get the same queues, and each "
        + "message is consumed twice: give each process its own InstanceName")]
    public static partial void DuplicateIdFound(ILogger logger, string group, string clientId);

    [LoggerMessage(43, LogLevel.Warning, "Consumer {Group}: its members {ClientId} and {Other} have different subscriptions: {Difference}. "
        + "Each misses messages that the other one receives: give all members of a group the same subscriptions")]
    public static partial void SubscriptionsDiffer(ILogger logger, string group, string clientId, string other, string difference);

    [LoggerMessage(32, LogLevel.Information, "Consumer {Group} pauses {What} and keeps its place in the group")]
    public static partial void ConsumerPaused(ILogger logger, string group, string what);

    [LoggerMessage(33, LogLevel.Information, "Consumer {Group} resumes {What}")]
    public static partial void ConsumerResumed(ILogger logger, string group, string what);

    [LoggerMessage(34, LogLevel.Warning,
        "{Event} did not end within {LimitMs} ms for {Count} queues. The consumer cancels it and continues")]
    public static partial void AssignmentEventTimedOut(ILogger logger, string @event, int count, long limitMs);

    [LoggerMessage(35, LogLevel.Error, "{Event} failed for {Count} queues. The consumer continues")]
    public static partial void AssignmentEventFailed(ILogger logger, string @event, int count, Exception exception);

    [LoggerMessage(36, LogLevel.Error, "The interceptor {Interceptor} failed. The client sends or delivers the message nevertheless")]
    public static partial void InterceptorFailed(ILogger logger, string interceptor, Exception exception);

    [LoggerMessage(41, LogLevel.Warning, "The client dropped {Count} message trace entries in total")]
    public static partial void TraceDropped(ILogger logger, long count);

    [LoggerMessage(44, LogLevel.Warning, "Producer {Group} may miss checks of its transactions: {Reason}")]
    public static partial void ChecksAtRisk(ILogger logger, string group, string reason);

    [LoggerMessage(45, LogLevel.Warning,
        "Queue {Queue} began again, because its topic was deleted and created or its broker has lost it. "
        + "The consumer reads it from 0 instead of {Asked}")]
    public static partial void QueueRestarted(ILogger logger, MessageQueue queue, long asked);

    [LoggerMessage(250, LogLevel.Warning,
        "The broker has lost the messages of queue {Queue} from offset {Next} on, and gives their offsets to new ones. "
        + "The consumer continues there instead of at {Asked}")]
    public static partial void TailLost(ILogger logger, MessageQueue queue, long next, long asked);

    [LoggerMessage(251, LogLevel.Warning,
        "Offset {Asked} of group {Group} lies beyond the end of queue {Queue}. The consumer continues at {Next}. If the broker has lost "
        + "messages, new ones may have taken their offsets: to get these, reset the group to a time before the broker's failure")]
    public static partial void OffsetBeyondQueue(ILogger logger, string group, long asked, MessageQueue queue, long next);

    [LoggerMessage(252, LogLevel.Warning,
        "The owner of queue {Queue} in ordered group {Group} has skipped messages that replace lost ones. This member asks it for the "
        + "queue, and reads them once it has the lock. Only this client hands a queue over; with other members, reset the group")]
    public static partial void QueueClaimed(ILogger logger, MessageQueue queue, string group);

    [LoggerMessage(254, LogLevel.Warning,
        "Group {Group} skips {Count} messages of queue {Queue}, because the broker has deleted them. The consumer continues at {Next}")]
    public static partial void MessagesExpired(ILogger logger, string group, long count, MessageQueue queue, long next);

    [LoggerMessage(EventId = 253, Message =
        "Group {Group} has no offset in queue {Queue}. It starts at offset {Start}, and passes over {Count} earlier messages. "
        + "That is normal for a new group; to get these messages, reset the group")]
    public static partial void StartPassesOver(ILogger logger, LogLevel level, string group, MessageQueue queue, long start, long count);

    [LoggerMessage(255, LogLevel.Information,
        "Group {Group} starts at the first message of {Topic} at broker {Broker}, where {Count} messages wait in {Queues} queues")]
    public static partial void StartsAtFirstMessage(ILogger logger, string group, string topic, string broker, long count, int queues);

    [LoggerMessage(47, LogLevel.Warning, "Consumer {Group}: {Option} has no effect. {Alternative}")]
    public static partial void OptionIgnored(ILogger logger, string group, string option, string alternative);

    [LoggerMessage(48, LogLevel.Warning,
        "The application has no consumer of group {Group}, so the pause holds only one that it adds later. Its groups are: {Groups}")]
    public static partial void UnknownGroupPaused(ILogger logger, string group, string groups);

    [LoggerMessage(49, LogLevel.Warning,
        "The producer of {Connection} can't start with the application, and answers no checks of transactions until it is first used")]
    public static partial void ProducerNotStarted(ILogger logger, string connection, Exception exception);

    [LoggerMessage(240, LogLevel.Warning,
        "Consumer {Group} stops without storing its progress at {Broker}, so the group may receive messages again: {Reason}")]
    public static partial void ProgressNotStored(ILogger logger, string group, string broker, string reason);

    [LoggerMessage(241, LogLevel.Warning,
        "No name server lists these assigned queues of consumer {Group}: {Queues}. It reads them once they exist: check their names")]
    public static partial void QueuesUnknown(ILogger logger, string group, string queues);

    [LoggerMessage(242, LogLevel.Warning,
        "Consumer {Group} doesn't subscribe to {Topic}, so the pause holds only a later subscription. Check the topic's name")]
    public static partial void UnknownTopicPaused(ILogger logger, string group, string topic);

    [LoggerMessage(243, LogLevel.Warning, "Consumer {Group} still waits for its queues or their start offsets: {Reason}")]
    public static partial void AssignmentOverdue(ILogger logger, string group, string reason);

    [LoggerMessage(244, LogLevel.Warning, "A search in {Topic} has reached the limit of one broker's answer, so its result may lack "
        + "messages. Search a shorter time, or read the topic with ScanAsync")]
    public static partial void SearchCut(ILogger logger, string topic);

    [LoggerMessage(60, LogLevel.Warning, "The offset file {Path} is damaged. The consumer uses its newest intact copy. Damage: {Damage}")]
    public static partial void OffsetFileDamaged(ILogger logger, string path, string damage);

    [LoggerMessage(
        61, LogLevel.Error,
        "The offset file {Path} and its copy are damaged. The consumer's progress is lost, and it starts like a new one. Damage: {Damage}")]
    public static partial void OffsetFileLost(ILogger logger, string path, string damage);

    [LoggerMessage(81, LogLevel.Warning, "Group {Group} has no retry queues at broker {Broker}, which therefore discards failed messages. "
        + "To retry them, run mqadmin updateSubGroup with -q 1")]
    public static partial void RetriesDiscarded(ILogger logger, string group, string broker);

    [LoggerMessage(82, LogLevel.Warning, "Group {Group} has {Count} unfinished messages of pop consumers in {Topic} at broker {Broker}, "
        + "which this consumer doesn't read. Set ReadPopRetries to receive them")]
    public static partial void PopRetriesUnread(ILogger logger, string group, long count, string topic, string broker);

    [LoggerMessage(152, LogLevel.Information, "Group {Group} is declared as ordered, so this member consumes in order")]
    public static partial void FollowsDeclaredOrder(ILogger logger, string group);

    [LoggerMessage(70, LogLevel.Error, "Message {MessageId} of {Topic} holds no {Payload} and goes to the dead letters of group {Group}")]
    public static partial void PayloadUnreadable(
        ILogger logger, string messageId, string topic, string payload, string group, Exception error);

    [LoggerMessage(300, LogLevel.Information, "Nothing has arrived from {Address} for {SilenceMs} ms. The client replaces the connection")]
    public static partial void ConnectionDead(ILogger logger, string address, long silenceMs);

    [LoggerMessage(301, LogLevel.Debug, "An attempt at {Work} failed: {Reason}")]
    public static partial void AttemptFailed(ILogger logger, string work, string reason);

    [LoggerMessage(302, LogLevel.Warning, "The client fails at {Work} and keeps trying: {Reason}")]
    public static partial void FailureLasts(ILogger logger, string work, string reason);

    [LoggerMessage(303, LogLevel.Information, "The failure at {Work} has ended after {Seconds} s")]
    public static partial void FailureEnded(ILogger logger, string work, long seconds);

    [LoggerMessage(304, LogLevel.Information, "Broker {Address} no longer refuses group {Group}")]
    public static partial void RefusalEnded(ILogger logger, string address, string group);

    [LoggerMessage(305, LogLevel.Warning, "{Setting} has no effect, and connections to {NameServers} are not encrypted. Set UseTls")]
    public static partial void TlsIsOff(ILogger logger, string setting, string? nameServers);

    [LoggerMessage(102, LogLevel.Warning, "The broker hasn't confirmed that message {Message} is finished, so it may come again: {Reason}")]
    public static partial void NotAcknowledged(ILogger logger, RocketMQReceivedMessage message, string reason);

    [LoggerMessage(103, LogLevel.Warning, "The invisible time of message {Message} was not renewed: {Reason}")]
    public static partial void NotRenewed(ILogger logger, RocketMQReceivedMessage message, string reason);

    [LoggerMessage(104, LogLevel.Information, "Message {Message} was not given back, and comes again after its invisible time: {Reason}")]
    public static partial void NotGivenBack(ILogger logger, RocketMQReceivedMessage message, string reason);

    [LoggerMessage(105, LogLevel.Information, "Another member of group {Group} has taken over the Lite topic {LiteTopic}")]
    public static partial void LiteTopicLost(ILogger logger, string group, string liteTopic);

    [LoggerMessage(106, LogLevel.Warning, "Message {Message} has used up its {Retries} retries and goes to the dead letters of its group")]
    public static partial void RetriesUsedUp(ILogger logger, RocketMQReceivedMessage message, int retries);

    [LoggerMessage(108, LogLevel.Warning, "The account may not read the settings of group {Group}, so ordered and unsettled messages get "
        + "{Retries} retries. Give the account the permission Get on the group, or set MaxReconsumeTimes")]
    public static partial void LimitHidden(ILogger logger, string group, int retries);

    [LoggerMessage(109, LogLevel.Information, "The later retries of its broker wait for message {Message}: {Reason}")]
    public static partial void RetriesWait(ILogger logger, RocketMQReceivedMessage message, string reason);

    [LoggerMessage(110, LogLevel.Information,
        "This receiver of group {Group} doesn't subscribe to the retry {Message} of topic {Topic}, and leaves it to the other members")]
    public static partial void PassedOn(ILogger logger, string group, RocketMQReceivedMessage message, string topic);

    [LoggerMessage(111, LogLevel.Warning, "Message {Message} goes to the dead letters, because no receiver of group {Group} has taken it")]
    public static partial void NoSubscriber(ILogger logger, RocketMQReceivedMessage message, string group);
}
