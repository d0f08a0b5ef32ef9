using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Common;

internal static class ResponseAdvice
{
    private const string ByReference =
        "if an AppHost generated the account, add WithReference for this topic or consumer group to the service there";

    private static readonly string GroupNameLimit =
        $"RocketMQ 5.5 creates no group whose name, including its namespace, has more than {ApacheRelease.ShortGroupNames} characters";

    public static string? For(int requestCode, int code, string? remark) =>
        (requestCode, code) switch
        {
            // The remark tells what to do.
            _ when remark is ProxyDetector.Refusal => null,
            (RequestCode.RecallMessage, ResponseCode.RequestCodeNotSupported) =>
                "the broker can't take back messages: it needs RocketMQ 5.3.2 or later",
            (RequestCode.RecallMessage, ResponseCode.NoPermission) when remark?.EndsWith("forbidden", StringComparison.Ordinal) == true =>
                "set recallMessageEnable=true in the broker's configuration",
            (RequestCode.RecallMessage, ResponseCode.IllegalOperation) when remark is "recall failed, timestamp invalid" =>
                "the message's time has come, so that consumers receive it",
            (RequestCode.GetBrokerClusterInfo or RequestCode.GetAllTopicListFromNameserver, ResponseCode.RequestCodeNotSupported) =>
                "this node is no name server, but perhaps a broker: use the address of a name server (port 9876 by default)",
            (RequestCode.ControllerGetMetadataInfo, ResponseCode.RequestCodeNotSupported) =>
                "this node is no controller; one inside a name server has a port of its own (controllerDLegerPeers)",
            (RequestCode.AckMessage or RequestCode.ChangeMessageInvisibletime, ResponseCode.NoPermission) =>
                "to settle a message that came again, the account also needs Sub on the group GROUP_TOPIC, with your two names",
            (RequestCode.AckMessage or RequestCode.ChangeMessageInvisibletime, ResponseCode.NoMessage) =>
                "the broker no longer has the message, so nothing is left to settle: its topic was deleted, or the message has expired",
            (RequestCode.UpdateAndCreateSubscriptiongroup, ResponseCode.InvalidParameter)
                when remark?.Contains("is longer than", StringComparison.Ordinal) == true => $"use a shorter name: {GroupNameLimit}",
            (RequestCode.PullMessage or RequestCode.LitePullMessage, ResponseCode.SystemBusy)
                when remark?.StartsWith("[REJECTREQUEST]", StringComparison.Ordinal) == true =>
                "this broker is a slave that serves no reads: bring its master back, or set slaveReadEnable=true in its configuration",
            (RequestCode.PopLiteMessage, ResponseCode.InvalidParameter) =>
                "the parent topic needs the attribute message.type=LITE, and the group the attribute lite.bind.topic with its name",
            (_, ResponseCode.ControllerNotLeader) => "another controller leads now: try again",
            (_, ResponseCode.ControllerElectMasterFailed) => "only a replica that runs and is in sync can become the master",
            (_, ResponseCode.NoPermission) when remark?.Contains("black list", StringComparison.Ordinal) == true =>
                "change this setting in the node's file and restart the node",
            // The remark tells what to do.
            (RequestCode.UpdateControllerConfig, ResponseCode.NoPermission) => null,
            _ => For(code, remark),
        };

    public static string? For(int? code, string? remark) =>
        code switch
        {
            null =>
                "check that the broker runs, that the address that it advertises (brokerIP1:listenPort, or a proxy's "
                    + "remotingAccessAddr) can be reached from here, and that TLS is enabled on both sides or on none",
            ResponseCode.SystemError
            or ResponseCode.NoPermission when remark?.Contains("signature", StringComparison.OrdinalIgnoreCase) == true =>
                "check the secret key",
            // ACL 1.0 doesn't name the account. An AppHost names the account of a service "service-NAME".
            ResponseCode.SystemError when remark?.Contains("permission for topic", StringComparison.Ordinal) == true
                || remark?.Contains("permission for group", StringComparison.Ordinal) == true =>
                "check the access key and the account's permissions; " + ByReference,
            ResponseCode.SystemError or ResponseCode.NoPermission when remark?.StartsWith("User:service-", StringComparison.Ordinal) == true
                && remark.Contains("has no permission", StringComparison.Ordinal) =>
                ByReference + "; otherwise check the user's policies",
            ResponseCode.SystemError when remark?.Contains("acl", StringComparison.OrdinalIgnoreCase) == true =>
                "check the access key and the account's permissions",
            { } known when RefusedCodes.AreAboutReplicas(known, remark) =>
                "too few replicas follow the master: check that the other brokers of its group run and reach it",
            ResponseCode.SystemBusy when remark?.StartsWith("[REJECTREQUEST]", StringComparison.Ordinal) == true =>
                "the broker is a slave, or its disk is overloaded: check that its group has a master, or send fewer messages concurrently",
            ResponseCode.SystemBusy or ResponseCode.FlowControl => "the broker is overloaded: send fewer messages concurrently, or add "
                + "brokers",
            ResponseCode.ServiceNotAvailable => "the broker accepts no writes: it may be a slave or shutting down, or its disk may be full",
            ResponseCode.MessageIllegal when RefusedCodes.AreAboutUnknownType(code.Value, remark) =>
                "the proxy doesn't know the topic: create it; the proxy notices a new topic within about 20 s",
            ResponseCode.MessageIllegal when remark?.StartsWith("timer message", StringComparison.Ordinal) == true =>
                "choose an earlier time of delivery, or raise timerMaxDelaySec (3 days by default) in the broker's configuration",
            ResponseCode.MessageIllegal when remark?.Contains("TopicMessageType", StringComparison.Ordinal) == true =>
                "a proxy takes only messages of the topic's type: create the topic with the attribute message.type "
                    + "(NORMAL, FIFO, DELAY, TRANSACTION or MIXED)",
            ResponseCode.MessageIllegal =>
                "the broker refuses the message's size or format: compare MaxMessageBytes with its maxMessageSize",
            ResponseCode.SystemError or ResponseCode.NoPermission when RefusedCodes.AreAboutUser(remark) =>
                "check the access key and the user's policies",
            ResponseCode.NoPermission => "check the permissions (perm) of topic and broker",
            ResponseCode.TopicNotExist => "create the topic: the broker doesn't create it automatically",
            ResponseCode.SubscriptionGroupNotExist when NamesLongGroup(remark) =>
                $"use a shorter name: {GroupNameLimit}; on an earlier release, create the consumer group",
            ResponseCode.SubscriptionGroupNotExist => "create the consumer group: the broker doesn't create it automatically",
            { } known when RefusedCodes.AreAboutFilter(known, remark) =>
                "the filter is wrong, or the broker doesn't support SQL92 (enablePropertyFilter=true)",
            ResponseCode.SubscriptionNotExist
            or ResponseCode.SubscriptionNotLatest
            or ResponseCode.FilterDataNotExist
            or ResponseCode.FilterDataNotLatest =>
                "the broker doesn't know the subscription yet; all members of a group need the same subscriptions",
            _ => null,
        };

    /// <summary>Brokers say only that the group doesn't exist. Its name is the longest word of their remark.</summary>
    private static bool NamesLongGroup(string? remark) =>
        remark?.Split(' ', '[', ']', ',', '\n').Any(static word => word.Length > ApacheRelease.ShortGroupNames) == true;
}
