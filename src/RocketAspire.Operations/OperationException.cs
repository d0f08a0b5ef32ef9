using System.Globalization;
using RocketAspire.Client;

namespace RocketAspire.Operations;

/// <summary>An operation refuses a request. The tool adds an exit code and the next command; the console translates the text.</summary>
/// <remarks>This layer names no command and no page. A test fails for a text without a Chinese translation.</remarks>
internal sealed class OperationException(string refusal, params string[] values) : RocketMQException(refusal)
{
    public string Refusal { get; } = refusal;

    public IReadOnlyList<string> Values => values;

    /// <summary>An existing name that is close to the missing one.</summary>
    public string? Nearest { get; init; }

    public override string Message => Fill(Refusal);

    public override bool MayBeStored => Refusal is Refusals.MayBeStored or Refusals.NotAcknowledged or Refusals.NotRevived;

    public string Fill(string text) => string.Format(CultureInfo.InvariantCulture, text, values);
}

internal static class Refusals
{
    public const string InvalidName = "the name {0} is not allowed: {1}";
    public const string NoTopic = "there is no topic {0}";
    public const string NoGroup = "there is no group {0}";
    public const string NoBroker = "there is no broker {0}";
    public const string NoCluster = "no broker of cluster {0} is registered";
    public const string SeveralClusters = "the name servers know several clusters ({0}), so name one with --cluster";
    public const string NoAccount = "there is no account {0}";
    public const string NoSetting = "{0} has no setting {1}";
    public const string NoQueue = "topic {0} has no queue {1} on {2}";
    public const string NoGroupSettings = "group {0} has no settings there";
    public const string NoMaster = "broker group {0} has no master";
    public const string UnsafeElection = "{0} keeps its master, because an election could lose acknowledged messages: {1}";
    public const string LogNotCopied = "{0} hasn't copied the end of its master's log";
    public const string NotInForce = "{0} accepted the change, but {1} is {2}";
    public const string StillThere = "{0} accepted the change, but still has {1}";
    public const string NotThere = "{0} accepted the change, but lacks {1}";
    public const string NeedsRelease = "{0} is older than RocketMQ {1} and would ignore {2}";
    public const string WrongValue = "{0}: {1}";
    public const string FixedSetting = "{0} can't be changed while {1} runs";
    public const string HidesMessages =
        "consumers would no longer read {1} messages of topic {0}; keep the read queues until they are consumed";
    public const string HidesWaiting =
        "delayed messages or open transactions of topic {0} may wait for a removed queue; keep the read queues until they are delivered";
    public const string UnreadQueues = "producers would write to queues of topic {0} that no consumer reads";
    public const string BeyondQueue = "queue {0} of {1} ends at offset {2}";
    public const string LiteOffsets = "group {0} reads lite topics, whose offsets this change can't move";
    public const string LiteNeedsLmq =
        "without enableLmq=true and enableMultiDispatch=true, {0} acknowledges the messages of Lite topics and never delivers them; set "
        + "both in its file and restart it. With enableLmq a broker reads its offsets from config/lmqConsumerOffset.json, so copy "
        + "consumerOffset.json to that name while it is stopped (RocketAspire's start scripts do so)";
    public const string LiteNeedsMultiDispatch =
        "without enableMultiDispatch=true, {0} acknowledges the messages of Lite topics and never delivers them; set it beside enableLmq "
        + "in its file and restart it";
    public const string LiteWithDLedger =
        "with DLedger, {0} acknowledges the messages of Lite topics and never delivers them; use masters with slaves, or a Fifo topic with "
        + "sharding keys";
    public const string NoOffsets = "group {0} has no offsets there";
    public const string NoClient = "group {0} has no connected client {1}";
    public const string GroupNotOnBroker = "group {0} is not on broker {1}";
    public const string ResetsOnlyWriteQueues = "{0} moves connected clients only in write queues; stop the clients of group {1} first";
    public const string AccountNotOnNode = "account {0} is missing on {1}";
    public const string NoRule = "account {0} has no rule for {1}";
    public const string HiddenAccount = "{0} lists no accounts, so the change could replace settings of account {1}";
    public const string ReadOnlyBroker = "the setting brokerPermission of {0} forbids writes";
    public const string Drained = "broker group {0} is drained";
    public const string NoPriorities = "topic {0} is not of the kind priority, so brokers would ignore the priority";
    public const string NoRetries = "group {0} reads no retries, so a copy reaches it only through its topic";
    public const string UnknownClients = "group {0} has no client that shows whether it pulls or pops; start one, or resend to the topic";
    public const string NoOriginal = "group {0} pops, and topic {1} no longer has the original of message {2}; resend it to the topic";
    public const string NotRevived = "{0} has not yet handed {1} messages to group {2}; it may still do so";
    public const string TopicExists = "topic {0} exists";
    public const string GroupExists = "group {0} exists";
    public const string AccountExists = "account {0} exists";
    public const string HasClients = "group {0} has connected clients, which would overwrite the offset";
    public const string ResetsOnlyByTime = "{0} moves connected clients only by time; stop the clients of group {1} and try again";
    public const string NotWritable = "no broker accepts messages of topic {0}";
    public const string MayBeStored = "{1}, and may have stored the message of topic {0}";
    public const string NotAcknowledged = "{1} didn't acknowledge a message of topic {0} ({2}); it may still be delivered, or be lost";
    public const string NotCommitted = "message {0} belongs to a transaction; only its commit may deliver it";
    public const string DamagedBody = "no copy of message {0} was sent: {1}";
}
