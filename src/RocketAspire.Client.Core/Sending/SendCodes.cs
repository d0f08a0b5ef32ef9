using System.Collections.Frozen;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Sending;

/// <summary>Classifies the error codes of sends.</summary>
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

    /// <summary>The broker has not stored the message.</summary>
    public static readonly FrozenSet<int> NotStored = FrozenSet.ToFrozenSet(
    [
        .. OfTopic, ResponseCode.SystemBusy, ResponseCode.RequestCodeNotSupported, ResponseCode.MessageIllegal,
        ResponseCode.ServiceNotAvailable, ResponseCode.GoAway,
    ]);

    /// <summary>The broker has stored nothing, and may soon accept the message.</summary>
    /// <remarks>Apache 4.9 also says "busy" with SYSTEM_ERROR, but a DLedger leader may have appended the message by then.</remarks>
    public static bool AskToWait(int code, string? remark) =>
        code is ResponseCode.ServiceNotAvailable or ResponseCode.GoAway || (code == ResponseCode.SystemBusy && remark != BusyInTest);
}
