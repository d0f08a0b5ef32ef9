using Microsoft.Extensions.Logging;

namespace RocketAspire.Proxy;

internal static partial class Log
{
    [LoggerMessage(1, LogLevel.Information, "Proxy listens on {Endpoint}")]
    public static partial void Listening(ILogger logger, string endpoint);

    [LoggerMessage(2, LogLevel.Warning, "{Address} could not be told which transactions are sent through here: {Reason}")]
    public static partial void ProducerHeartbeatFailed(ILogger logger, string address, string reason);

    [LoggerMessage(3, LogLevel.Information, "No client is here to be asked about a transaction of topic {Topic} at {Broker}")]
    public static partial void NobodyToAsk(ILogger logger, string topic, string broker);

    [LoggerMessage(4, LogLevel.Debug, "Client {Client} is asked about a transaction of topic {Topic}")]
    public static partial void AskedBack(ILogger logger, string client, string topic);

    [LoggerMessage(5, LogLevel.Warning, "Message {Message} of group {Group} is not kept invisible any more: {Reason}")]
    public static partial void NotRenewed(ILogger logger, string message, string group, string reason);

    [LoggerMessage(6, LogLevel.Error, "A call of {Method} failed: {Reason}")]
    public static partial void CallFailed(ILogger logger, string method, string reason, Exception exception);

    [LoggerMessage(7, LogLevel.Debug, "A connection from {Client} ended before it spoke HTTP/2: {Reason}")]
    public static partial void NotSecured(ILogger logger, string client, string reason);

    [LoggerMessage(8, LogLevel.Error, "Background work failed: {Reason}")]
    public static partial void BackgroundFailed(ILogger logger, string reason, Exception exception);

    [LoggerMessage(10, LogLevel.Debug, "{Address} could not be told which consumers are here: {Reason}")]
    public static partial void ConsumerHeartbeatFailed(ILogger logger, string address, string reason);

    [LoggerMessage(11, LogLevel.Warning, "No name server of {NameServers} can be asked, and until one can, clients are refused: {Reason}")]
    public static partial void NoNameServer(ILogger logger, string nameServers, string reason);

    [LoggerMessage(12, LogLevel.Warning, "The name servers {NameServers} know no master yet")]
    public static partial void NoMaster(ILogger logger, string nameServers);

    [LoggerMessage(13, LogLevel.Warning, "The proxy runs without a remoting port: it {Reason}. Set another remotingListenPort")]
    public static partial void NoRemotingPort(ILogger logger, string reason);

    [LoggerMessage(14, LogLevel.Warning, "Request {Code} for {Broker} gets no response, as from Apache's proxy: {Reason}")]
    public static partial void NotForwarded(ILogger logger, int code, string broker, string reason);

    [LoggerMessage(15, LogLevel.Warning, "Request {Code} of {Client} gets no response, as from Apache's proxy: {Reason}")]
    public static partial void NotAnswered(ILogger logger, int code, string client, string reason);

    [LoggerMessage(16, LogLevel.Warning, "The proxy drops the end of transaction {Message} of {Group}, as Apache's proxy does. "
        + "The producer's checker must decide it, or the message is lost")]
    public static partial void EndDropped(ILogger logger, string message, string group);

    [LoggerMessage(40, LogLevel.Warning, "A client uses the namespace {Namespace}, which the proxy ignores. "
        + "Clients of all namespaces share topics and groups, so give each application names of its own")]
    public static partial void NamespaceIgnored(ILogger logger, string @namespace);

    [LoggerMessage(17, LogLevel.Warning, "Message {Message} of {Group} can't go to the dead letters and is delivered again: {Reason}")]
    public static partial void NotGivenUp(ILogger logger, string message, string group, string reason);

    [LoggerMessage(
        18, LogLevel.Warning,
        "Transaction {Id} of {Topic} can't be ended: as Apache's proxy, this one takes one end of a transaction, within 30 s of its send "
            + "or of a check through the same proxy. The broker's next check decides an open transaction")]
    public static partial void TransactionForgotten(ILogger logger, string id, string topic);

    [LoggerMessage(19, LogLevel.Warning, "The broker refused the end of transaction {Id}, and Apache's proxy tells no client: {Reason}")]
    public static partial void RefusedEndConfirmed(ILogger logger, string id, string reason);

    [LoggerMessage(
        20, LogLevel.Warning,
        "{Count} messages for {Topic} go to any queue with one result, and all get the id, tag and keys of the first, as behind Apache's "
            + "proxy. Send each message in a call of its own")]
    public static partial void SentAsOne(ILogger logger, int count, string topic);

    [LoggerMessage(
        21, LogLevel.Warning,
        "Producer {Client} names {Topics} in its settings, and its account may not send there. Apache's proxy would refuse each telemetry "
            + "stream of this producer until it restarts, so that it gets no transaction checks")]
    public static partial void ForbiddenTopics(ILogger logger, string client, string topics);

    [LoggerMessage(9, LogLevel.Warning, "A call is refused since accounts can't be looked up: {Reason}")]
    public static partial void AccountsUnknown(ILogger logger, string reason);

    [LoggerMessage(
        22,
        LogLevel.Warning,
        "Group {Group} and all other gRPC consumers get no messages: with accounts, the brokers of the release that "
            + "--behave-like names reject each pop of its proxy (apache/rocketmq issue 9862). RocketMQ 5.4 doesn't")]
    public static partial void ReleaseRejectsPops(ILogger logger, string group);
}
