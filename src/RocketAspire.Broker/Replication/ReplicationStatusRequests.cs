using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Replication;

internal sealed class ReplicationStatusRequests(
    IMasterSlaveReplication? replication, BrokerAddress address, LiveOptions liveOptions, MessageStore store)
{
    /// <summary>
    /// GET_BROKER_HA_STATUS (907) of 5.x: the replication status of a master and its slaves. A DLedger node refuses it, as Apache's does.
    /// </summary>
    public RemotingCommand GetHaStatus(RemotingCommand request) =>
        replication?.HaStatus() is { } status
            ? request.CreateResponse(ResponseCode.Success, body: status.Encode())
            : request.CreateResponse(
                ResponseCode.SystemError,
                "Can not get HARuntimeInfo: there is neither a master nor a slave in a DLedger group"
            );

    /// <summary>
    /// GET_BROKER_EPOCH_CACHE (1007): under which masters the log was written. As with Apache's, only in controller mode.
    /// </summary>
    public RemotingCommand GetEpochs(RemotingCommand request)
    {
        if (liveOptions.Current.Raft is not { IsControlled: true } group)
            return request.CreateResponse(ResponseCode.SystemError, "only a broker with enableControllerMode=true has epochs");
        var epochs = store.Terms.Entries.Select(static term => new BrokerEpoch(term.Term, term.StartOffset)).ToList();
        var id = liveOptions.IsSlave ? group.Self.FollowerBrokerId : 0;
        var answer = new BrokerEpochs(address.ClusterName, address.BrokerName, id, epochs, store.MaxPhysicalOffset);
        return request.CreateResponse(ResponseCode.Success, body: answer.Encode());
    }
}
