using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Replication;

/// <summary>Refuses to read queues, set offsets and delete groups while a master lacks the end of its log.</summary>
/// <remarks>
/// That end may delete the topic. The queues are then those of the deleted topic, and their offsets would skip the new one's messages.
/// A master with an empty log also takes its slave's tables, which would bring a deleted group back.
/// </remarks>
internal sealed class NeedsWholeLog(IRequestProcessor processor, MasterReplication master) : IRequestProcessor
{
    public int Code => processor.Code;

    public bool KeepsBody => processor.KeepsBody;

    /// <summary>The same processor when its request is none of these.</summary>
    /// <remarks>A group's own offset can still be read, because Apache's 4.9 client takes a refusal for a group without one.</remarks>
    public static IRequestProcessor Around(IRequestProcessor processor, MasterReplication master) =>
        processor.Code is RequestCode.PullMessage or RequestCode.LitePullMessage or RequestCode.PeekMessage
            or RequestCode.UpdateConsumerOffset or RequestCode.InvokeBrokerToResetOffset
            or RequestCode.GetMinOffset or RequestCode.GetMaxOffset or RequestCode.SearchOffsetByTimestamp or RequestCode.CloneGroupOffset
            or RequestCode.DeleteSubscriptiongroup or RequestCode.DeleteSubscriptiongroupList
            ? new NeedsWholeLog(processor, master)
            : processor;

    public ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken) =>
        master.WhyQueuesAreOutdated() is { } reason
            ? new(request.CreateResponse(ResponseCode.ServiceNotAvailable, "service not available now: " + reason))
            : processor.ProcessAsync(connection, request, cancellationToken);
}
