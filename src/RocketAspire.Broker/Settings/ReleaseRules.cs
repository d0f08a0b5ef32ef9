using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Settings;

/// <summary>
/// Every rule in which a broker with <c>behaveLike</c> differs from one without. The initial values are the engine's own behaviour; each
/// release lists what it changes. Processors ask for a rule here and never compare versions.
/// </summary>
/// <remarks>
/// <para>
/// One record keeps all differences readable in one place, and a rule costs a send or a pull one field read. The rules change answers and
/// stored properties, never the store's format or the protocols between nodes.
/// </para>
/// <para>
/// Sources: the modules <c>broker</c> and <c>store</c> of <c>https://github.com/apache/rocketmq/tree/rocketmq-all-4.9.8</c> and
/// <c>https://github.com/apache/rocketmq/tree/rocketmq-all-5.3.3</c>, and recorded answers of the official jars of 5.5.0.
/// docs/compatibility.md has the same rules for users.
/// </para>
/// </remarks>
internal sealed record ReleaseRules
{
    public static readonly ReleaseRules Own = new();

    /// <summary>What both releases do alike, and what follows from the release's features.</summary>
    private static ReleaseRules Apache(ApacheRelease release) => new()
    {
        HasTimers = release.HasPop,
        ReadsFieldsOf5 = release.HasPop,
        SqlOf = release,
        HasPrioritiesAndLiteTopics = release.HasPriorities && release.HasLiteTopics,
        AppendsBatchProperties = true,
        WrongDelayCode = ResponseCode.SystemError,
        EndsTransactionsOnce = false,
        CountsImmuneRounds = true,
        GivesUpOldTransactions = true,
        DeliversDelayedTransactions = false,
        AsksForSubscriptions = false,
        KnowsOutdatedOffsets = false,
        LimitsOffsetsToLog = false,
        UsesOneOffsetFile = true,
        TakesOffsetsOfSlaves = false,
        NewLeaderRespectsLocks = false,
        RepeatsSharedClientIds = true,
        MaxDeadLetterTopicLength = TopicNames.MaxTopicLength,
        ChecksFiltersInHeartbeat = false,
        RefusesBrokenFilterOfPull = false,
    };

    private static readonly ReleaseRules V4_9 = Apache(ImitatedRelease.V4_9.Release) with
    {
        MissingRequests = ReleaseRequests.MissingIn4_9,
        AddsMessageId = false,
        AddsRegion = false,
        RemovesPopReceipt = false,
        InvalidParameterCode = ResponseCode.SystemError,
        TakesBatchesForRetryTopics = true,
        RetriesLeaveTransactions = false,
        HalfMessagesKeepWait = true,
        DeadLettersAtMaximum = true,
        MaxRetryTopicLength = TopicNames.MaxTopicLength,
        ChecksOwnerOfOffset = false,
        DeletesOffsetsWithTopic = false,
        DeleteOffsetsField = "removeOffset",
        ResetNeedsOffsets = true,
        SlaveAcceptsDeletions = false,
        TimeSearch = TimeBoundary.Nearest,
    };

    private static readonly ReleaseRules V5_3 = Apache(ImitatedRelease.V5_3.Release) with
    {
        MissingRequests = ReleaseRequests.MissingIn5_3,
        RemovesWait = false,
        LevelRemovesDeliveryTime = true,
        TimedMessagesKeepRealTopic = true,
        DeadLetterDelay = "-1",
        DeadLetterNeedsOriginTopic = true,
        LargeBatchCode = ResponseCode.SystemError,
        EmptyBodyCode = ResponseCode.SystemError,
        InvalidReadCode = ResponseCode.InvalidParameter,
        MixedTypeCode = ResponseCode.InvalidParameter,
        DropsListWithUnchangedTopic = true,
        RefusesInnerNum = true,
        AddsTransactionId = true,
        RefusesLateTransactionEnd = true,
        ChecksGroupsOfRetries = true,
        ChecksProducerOfRetries = true,
        LimitsBytesOfPop = false,
        OffsetsIgnoreInvisibleMessages = true,
        FiltersPoppedRetries = true,
        PopNeedsTimers = true,
        BatchAcksHideMissingMessages = true,
        ReordersTimedMessages = true,
        RegistersUnknownGroups = false,
        CreatesInvalidGroups = false,
        TakesOffsetOfNewGroup = false,
        TopicStatsListReadQueues = true,
        EmptyQueueStartsAtZero = false,
        DeleteOffsetsField = "cleanOffset",
        SlaveAnswersBusy = true,
        DefaultInSyncReplicas = 1,
        WaitsForMissingSlave = true,
        ElectionsNeedControllers = true,
    };

    private static readonly ReleaseRules V5_5 = V5_3 with
    {
        SqlOf = ImitatedRelease.V5_5.Release,
        HasPrioritiesAndLiteTopics = true,
        MissingRequests = ReleaseRequests.MissingIn5_5,
        MaxGroupLength = 120,
        InvalidGroupCode = ResponseCode.InvalidParameter,
        TakesLongTopicsOfGroups = true,
        LosesTimedBatches = true,
        MarksBatches = false,
        CommitsKeepRealTopic = false,
        ChecksProducerOfRetries = false,
        AddsOriginGroup = true,
        CountsSuspendedInOrder = true,
        LiteTopicsNeedLmq = true,
        LiteEventsOutlastSubscriptions = true,
        ChecksLiteBindingAtPop = true,
        AuthorizesLitePops = false,
        KnowsAllLiteStarts = false,
        ShowsLiteGroupsInParent = false,
        PullsStopOffsetCopies = true,
    };

    // Requests and features

    /// <summary>The broker answers these with code 3, request not supported.</summary>
    public IReadOnlyList<int> MissingRequests { get; private init; } = [];

    /// <remarks>Such a send can never succeed, and the Java producer doesn't retry code 29.</remarks>
    public int InvalidParameterCode { get; private init; } = ResponseCode.InvalidParameter;

    /// <summary>False: a delivery time is an ordinary property, and the message is delivered at once.</summary>
    public bool HasTimers { get; private init; } = true;

    /// <summary>False: a priority is an ordinary property, and the broker refuses the attributes of both features.</summary>
    public bool HasPrioritiesAndLiteTopics { get; private init; } = true;

    /// <summary>
    /// False: the broker ignores what 5.0 added to requests, without an error: attributes and <c>order</c> of a topic, the newer settings
    /// of a group, the queue of a reset, <c>setZeroIfNotFound</c> and <c>boundaryType</c>.
    /// </summary>
    public bool ReadsFieldsOf5 { get; private init; } = true;

    /// <summary>A list of topics has no effect, and gets the answer of success, when one of them already has its settings.</summary>
    public bool DropsListWithUnchangedTopic { get; private init; }

    public int MixedTypeCode { get; private init; } = ResponseCode.SystemError;

    /// <summary>The broker neither takes nor creates a group with a longer name, in characters.</summary>
    public int MaxGroupLength { get; private init; } = TopicNames.MaxGroupLength;

    public int InvalidGroupCode { get; private init; } = ResponseCode.SystemError;

    /// <summary>Tools and producers may name a topic for retries or dead letters that is longer than other topics.</summary>
    public bool TakesLongTopicsOfGroups { get; private init; }

    // Sending

    /// <summary>
    /// The broker checks only the properties of the batch itself, and appends them to those of each message, where the last value wins.
    /// False: it checks each message and drops the properties of the batch.
    /// </summary>
    public bool AppendsBatchProperties { get; private init; }

    /// <summary>With <see cref="AppendsBatchProperties"/>: the messages of a batch get CLUSTER, MSG_REGION and TRACE_ON.</summary>
    public bool MarksBatches { get; private init; } = true;

    /// <summary>A single message without UNIQ_KEY gets one, and the response repeats UNIQ_KEY as <c>transactionId</c>.</summary>
    public bool AddsMessageId { get; private init; } = true;

    /// <summary>Stored messages get MSG_REGION and TRACE_ON.</summary>
    public bool AddsRegion { get; private init; } = true;

    public bool RemovesWait { get; private init; } = true;

    public bool RemovesPopReceipt { get; private init; } = true;

    /// <summary>With <see cref="AppendsBatchProperties"/>: the response code for a batch above <c>maxMessageSize</c> in total.</summary>
    public int LargeBatchCode { get; private init; } = ResponseCode.MessageIllegal;

    /// <summary>The response code for a send without a body; null: the broker stores the message.</summary>
    public int? EmptyBodyCode { get; private init; }

    /// <summary>The broker stores a batch for a retry topic as for any other topic. False: it refuses the batch.</summary>
    public bool TakesBatchesForRetryTopics { get; private init; }

    /// <summary>
    /// A message that a consumer sends to its retry topic is a dead letter as soon as its retries reach the maximum, and still waits for
    /// its delay level. False: it goes there at once, above the maximum or while the group holds a queue lock.
    /// </summary>
    public bool DeadLettersAtMaximum { get; private init; }

    /// <summary>Without <see cref="DeadLettersAtMaximum"/>: the value of DELAY in such a dead letter; null: it has none.</summary>
    public string? DeadLetterDelay { get; private init; }

    /// <summary>A send-back that would end in the dead letters fails with code 1 when it lacks <c>originTopic</c>.</summary>
    public bool DeadLetterNeedsOriginTopic { get; private init; }

    /// <summary>A send-back fails when the name of the group's retry topic is longer, in characters.</summary>
    public int MaxRetryTopicLength { get; private init; } = PopTopics.MaxRetryLength;

    /// <summary>A send-back fails when the name of the group's dead letter topic is longer, in characters.</summary>
    public int MaxDeadLetterTopicLength { get; private init; } = PopTopics.MaxRetryLength;

    /// <summary>A single message with the property INNER_NUM gets code 13.</summary>
    public bool RefusesInnerNum { get; private init; }

    public int WrongDelayCode { get; private init; } = ResponseCode.MessageIllegal;

    /// <summary>A message with a delay level is stored without the properties that ask for a delivery time.</summary>
    public bool LevelRemovesDeliveryTime { get; private init; }

    /// <summary>A timed message is delivered with REAL_TOPIC and REAL_QID.</summary>
    public bool TimedMessagesKeepRealTopic { get; private init; }

    /// <summary>The timed messages of one second don't arrive in the order in which they were sent.</summary>
    public bool ReordersTimedMessages { get; private init; }

    /// <summary>The broker acknowledges a batch that has a delivery time, and never delivers it.</summary>
    public bool LosesTimedBatches { get; private init; }

    // Transactions

    /// <summary>A committed message is delivered with REAL_TOPIC and REAL_QID.</summary>
    public bool CommitsKeepRealTopic { get; private init; } = true;

    /// <summary>An exception to <see cref="RemovesWait"/>.</summary>
    public bool HalfMessagesKeepWait { get; private init; }

    /// <summary>
    /// False: each commit delivers the message, and an end counts only for the half message that it names. The broker goes on to check
    /// the copy that an earlier round of checks has made.
    /// </summary>
    public bool EndsTransactionsOnce { get; private init; } = true;

    /// <summary>
    /// A round of checks within the immunity time counts towards <c>transactionCheckMax</c>, although the broker sends no check.
    /// </summary>
    public bool CountsImmuneRounds { get; private init; }

    /// <summary>An open transaction that is older than <c>fileReservedTime</c> is given up without further checks.</summary>
    public bool GivesUpOldTransactions { get; private init; }

    /// <summary>False: the commit of a message with a delay succeeds, and the message never arrives.</summary>
    public bool DeliversDelayedTransactions { get; private init; } = true;

    /// <summary>False: a retry that still has TRAN_MSG becomes a half message again.</summary>
    public bool RetriesLeaveTransactions { get; private init; } = true;

    /// <summary>A half message gets its UNIQ_KEY once more as <c>__transactionId__</c>, which consumers see.</summary>
    public bool AddsTransactionId { get; private init; }

    /// <summary>After CHECK_IMMUNITY_TIME_IN_SECONDS, only the answer to a check can end a transaction.</summary>
    public bool RefusesLateTransactionEnd { get; private init; }

    // Consuming

    /// <summary>False: the broker refuses the pulls of a consumer until its next heartbeat, instead of asking it.</summary>
    public bool AsksForSubscriptions { get; private init; } = true;

    /// <summary>The release whose SQL92 the broker reads; null: it knows all operators and refuses text after an expression.</summary>
    public ApacheRelease? SqlOf { get; private init; }

    /// <summary>The members of a group list a client id once for each process that has it, so some queues get no consumer.</summary>
    public bool RepeatsSharedClientIds { get; private init; }

    /// <summary>False: a heartbeat with a refused filter succeeds, and only the pulls fail.</summary>
    public bool ChecksFiltersInHeartbeat { get; private init; } = true;

    /// <summary>False: a pull that brings an SQL92 expression with a syntax error gets all messages.</summary>
    public bool RefusesBrokenFilterOfPull { get; private init; } = true;

    /// <summary>False: a heartbeat doesn't register the consumer of a group that the broker neither has nor creates.</summary>
    public bool RegistersUnknownGroups { get; private init; } = true;

    /// <summary>False: a pull doesn't create a group with an invalid name, and fails with code 26.</summary>
    public bool CreatesInvalidGroups { get; private init; } = true;

    /// <summary>The statistics of a topic also list the queues that are only read. False: only those that are written.</summary>
    public bool TopicStatsListReadQueues { get; private init; }

    /// <summary>The response code for a pull or a pop from a missing queue, and for a pop of more than 32 messages.</summary>
    public int InvalidReadCode { get; private init; } = ResponseCode.SystemError;

    /// <summary>
    /// ACL 2.0 takes the retry topic of a popping group for a group of its own, named <c>GROUP_TOPIC</c> or <c>GROUP+TOPIC</c>.
    /// </summary>
    public bool ChecksGroupsOfRetries { get; private init; }

    /// <summary>ACL 2.0 checks the producer group of a send to a retry topic.</summary>
    public bool ChecksProducerOfRetries { get; private init; }

    /// <summary>The retry of a popped message names its group in ORIGIN_GROUP.</summary>
    public bool AddsOriginGroup { get; private init; }

    /// <summary>An ordered or lite message that its consumer gives back with <c>suspend</c> has used up an attempt.</summary>
    public bool CountsSuspendedInOrder { get; private init; }

    /// <summary>False: the limit of bytes applies to each queue of a pop, so the answer can exceed what Apache's clients read.</summary>
    public bool LimitsBytesOfPop { get; private init; } = true;

    /// <summary>A pop applies its filter to the group's retries too, and drops those that the filter rejects.</summary>
    public bool FiltersPoppedRetries { get; private init; }

    /// <summary>With <c>timerWheelEnable=false</c>, a pop gets code 1.</summary>
    public bool PopNeedsTimers { get; private init; }

    /// <summary>A batch of acknowledgements succeeds although one of its topics, queues or messages doesn't exist.</summary>
    public bool BatchAcksHideMissingMessages { get; private init; }

    // Lite topics

    /// <summary>Without <c>enableLmq</c> and <c>enableMultiDispatch</c>, a message is acknowledged and reaches no lite topic.</summary>
    public bool LiteTopicsNeedLmq { get; private init; }

    /// <summary>After a message or an acknowledgement, a client's next pop reads that lite topic even if the client has left it.</summary>
    public bool LiteEventsOutlastSubscriptions { get; private init; }

    /// <summary>A group that isn't bound to the parent topic can subscribe, and its pops fail. False: the subscription fails.</summary>
    public bool ChecksLiteBindingAtPop { get; private init; }

    /// <summary>False: ACL 2.0 asks no permission for a pop of lite topics.</summary>
    public bool AuthorizesLitePops { get; private init; } = true;

    /// <summary>
    /// False: the broker ignores the starts "last N" and "at a time". A new group begins with a lite topic's first message only while
    /// that is in the cached part of the log, and otherwise with the last one.
    /// </summary>
    public bool KnowsAllLiteStarts { get; private init; } = true;

    /// <summary>
    /// False: for tools, each lite topic of a group is a topic of its own. Offsets in the parent's queues are stored, reported and reset,
    /// and have no effect.
    /// </summary>
    public bool ShowsLiteGroupsInParent { get; private init; } = true;

    // Offsets

    /// <summary>A group's offset passes messages when they are popped, and invisible messages return also after a reset.</summary>
    public bool OffsetsIgnoreInvisibleMessages { get; private init; }

    /// <summary>False: the broker stores an offset for a group or a topic that doesn't exist.</summary>
    public bool ChecksOwnerOfOffset { get; private init; } = true;

    /// <summary>False: an offset that a consumer has kept from a deleted topic makes its group skip the new topic's messages.</summary>
    public bool KnowsOutdatedOffsets { get; private init; } = true;

    /// <summary>False: a master that has lost the end of its log keeps the offsets beyond it, so groups skip the next messages.</summary>
    public bool LimitsOffsetsToLog { get; private init; } = true;

    /// <summary>The broker uses only the file of offsets that <c>enableLmq</c> selects, so a change of that setting loses them.</summary>
    public bool UsesOneOffsetFile { get; private init; }

    /// <summary>The broker stores an offset for a group that its first consumer will create.</summary>
    public bool TakesOffsetOfNewGroup { get; private init; } = true;

    /// <summary>False: a group without an offset in an empty queue gets code 22 instead of offset 0.</summary>
    public bool EmptyQueueStartsAtZero { get; private init; } = true;

    /// <summary>False: the offsets of a deleted topic stay, and apply to a new topic of that name.</summary>
    public bool DeletesOffsetsWithTopic { get; private init; } = true;

    /// <summary>The only field by which the deletion of a group can ask for its offsets too; null: both spellings count.</summary>
    public string? DeleteOffsetsField { get; private init; }

    /// <summary>A reset fails unless the group has an offset in each queue.</summary>
    public bool ResetNeedsOffsets { get; private init; }

    /// <summary>Which message a time stands for when the request doesn't say.</summary>
    public TimeBoundary TimeSearch { get; private init; } = TimeBoundary.Lower;

    // Replication

    /// <summary>
    /// A slave accepts the deletion of a topic or group, because the tools of 5.x send it to every replica and stop at a refusal. The slave
    /// carries it out when its master does. False: it refuses.
    /// </summary>
    public bool SlaveAcceptsDeletions { get; private init; } = true;

    /// <summary>A slave answers sends with code 2, and pulls too unless <c>slaveReadEnable</c> is set.</summary>
    public bool SlaveAnswersBusy { get; private init; }

    /// <summary>False: a returning master replaces the offsets that consumers have committed at its slave with its own.</summary>
    public bool TakesOffsetsOfSlaves { get; private init; } = true;

    /// <summary>False: a new leader grants a queue's lock to the first client that asks, even if another still holds it.</summary>
    public bool NewLeaderRespectsLocks { get; private init; } = true;

    /// <summary>A group in controller mode gets a new master only while a majority of its controllers answers.</summary>
    public bool ElectionsNeedControllers { get; private init; }

    /// <summary>The copies that SYNC_MASTER waits for when <c>inSyncReplicas</c> is not set, its own included; null: two.</summary>
    public int? DefaultInSyncReplicas { get; private init; }

    /// <summary>SYNC_MASTER without a slave answers code 12 after <c>slaveTimeout</c>. False: it answers code 11 at once.</summary>
    public bool WaitsForMissingSlave { get; private init; }

    /// <summary>
    /// Slaves and followers copy no offsets once a consumer has pulled from their leader (apache/rocketmq issue 10284). A follower then
    /// takes the offsets that a tool sends to it, as each follower of Apache does.
    /// </summary>
    public bool PullsStopOffsetCopies { get; private init; }

    /// <inheritdoc cref="TopicNames.WhyInvalidGroup"/>
    public string? WhyInvalidGroup(string? group) => TopicNames.WhyInvalid("group", group, MaxGroupLength);

    /// <inheritdoc cref="TopicNames.WhyInvalidTopic"/>
    public string? WhyInvalidTopic(string topic) =>
        TakesLongTopicsOfGroups && (PopTopics.IsRetry(topic) || topic.StartsWith(TopicNames.DlqPrefix, StringComparison.Ordinal))
            ? TopicNames.WhyInvalid("topic", topic, PopTopics.MaxRetryLength)
            : TopicNames.WhyInvalidTopic(topic);

    public static ReleaseRules Of(ImitatedRelease? release) =>
        release is null ? Own
        : release == ImitatedRelease.V4_9 ? V4_9
        : release == ImitatedRelease.V5_3 ? V5_3
        : V5_5;
}
