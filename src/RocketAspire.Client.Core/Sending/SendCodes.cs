using System.Collections.Frozen;

namespace RocketAspire.Client.Sending;

internal static class SendCodes
{
    /// <summary>The remark with which the test server stands for a broker that stays busy, so that a test needn't wait for that.</summary>
    public const string BusyInTest = "a fault of the test: the broker is busy";

    /// <summary>Another broker may accept the message.</summary>
    public static readonly FrozenSet<int> Retried = FrozenSet.ToFrozenSet([
        ResponseCode.TopicNotExist,
        ResponseCode.ServiceNotAvailable,
        ResponseCode.SystemError,
        ResponseCode.SystemBusy,
        ResponseCode.NoPermission,
        ResponseCode.NoBuyerId,
        ResponseCode.NotInCurrentUnit,
        ResponseCode.GoAway,
    ]);

    /// <summary>
    /// The codes of <see cref="Retried"/> that concern the topic or the message. The broker still receives other messages.
    /// </summary>
    public static readonly FrozenSet<int> OfTopic = FrozenSet.ToFrozenSet(
        [ResponseCode.TopicNotExist, ResponseCode.NoPermission, ResponseCode.NoBuyerId, ResponseCode.NotInCurrentUnit]);

    // Remarks of SYSTEM_ERROR that Apache's brokers give only before they append. A proxy's "connect to … failed" proves nothing: it
    // carries the opaque of the proxy's own request, so it may concern another message.
    private static readonly string[] PassingObstacles =
        ["create mapped file failed", "timer message is under flow control", "broker unable to service"];

    // The same for obstacles that only another setting, account or message removes.
    private static readonly string[] LastingObstacles =
    [
        "accurate timer message is not enabled", "[LMQ_CONSUME_QUEUE_NUM_EXCEEDED]", "request queueId[",
        "org.apache.rocketmq.acl.common.AclException", "User:",
    ];

    private static readonly FrozenSet<int> NotStored = FrozenSet.ToFrozenSet(
    [
        .. OfTopic, ResponseCode.SystemBusy, ResponseCode.RequestCodeNotSupported, ResponseCode.MessageIllegal,
        ResponseCode.ServiceNotAvailable, ResponseCode.GoAway,
    ]);

    /// <summary>The broker has stored nothing, and may soon accept the message.</summary>
    /// <remarks>Apache 4.9 also says "busy" with SYSTEM_ERROR, but a DLedger leader may have appended the message by then.</remarks>
    public static bool AskToWait(int code, string? remark) => code switch
    {
        ResponseCode.ServiceNotAvailable or ResponseCode.GoAway => true,
        ResponseCode.SystemBusy => remark != BusyInTest,
        ResponseCode.SystemError => StartsWithAny(remark, PassingObstacles),
        _ => false,
    };

    /// <summary>The broker has not stored the message.</summary>
    public static bool ProveNotStored(int code, string? remark) =>
        NotStored.Contains(code) || AskToWait(code, remark)
        || (code == ResponseCode.SystemError && StartsWithAny(remark, LastingObstacles));

    /// <summary>Apache's proxy passes a send to a name server when it knows only slaves of the broker group.</summary>
    public static bool ShowNoMaster(int code, string? remark) =>
        code == ResponseCode.RequestCodeNotSupported
        && remark?.Trim() is "request type 310 not supported" or "request type 320 not supported";

    private static bool StartsWithAny(string? remark, string[] starts) =>
        remark is not null && Array.Exists(starts, start => remark.StartsWith(start, StringComparison.Ordinal));
}
