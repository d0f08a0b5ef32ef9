using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Tables;

internal readonly record struct Refusal(int Code, string Remark)
{
    public const string SlaveRemark = SlaveRemarks.Refused;

    /// <summary>Apache's tools go on after this code, and our client sees from the remark that nothing was deleted.</summary>
    internal static Refusal DeletionLeftToMaster => new(ResponseCode.Success, SlaveRemarks.DeletionLeft);
}
