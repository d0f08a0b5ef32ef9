using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Replication;

/// <summary>
/// GET_BROKER_HA_STATUS (907) of 5.x: the replication status of a master and its slaves. A DLedger node refuses it, as Apache's does.
/// </summary>
internal sealed class GetBrokerHaStatusProcessor(IMasterSlaveReplication? replication) : ImmediateProcessor(RequestCode.GetBrokerHaStatus)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request) =>
        replication?.HaStatus() is { } status
            ? request.CreateResponse(ResponseCode.Success, body: status.Encode())
            : request.CreateResponse(
                ResponseCode.SystemError,
                "Can not get HARuntimeInfo: there is neither a master nor a slave in a DLedger group"
            );
}
