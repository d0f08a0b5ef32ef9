using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Replication;

/// <summary>GET_BROKER_EPOCH_CACHE (1007): under which masters the log was written. As with Apache's, only in controller mode.</summary>
internal sealed class GetBrokerEpochCacheProcessor(BrokerAddress address, LiveOptions liveOptions, MessageStore store)
    : ImmediateProcessor(RequestCode.GetBrokerEpochCache)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
    {
        if (liveOptions.Current.Raft is not { IsControlled: true } group)
            return request.CreateResponse(ResponseCode.SystemError, "only a broker with enableControllerMode=true has epochs");
        var epochs = store.Terms.Entries.Select(static term => new BrokerEpoch(term.Term, term.StartOffset)).ToList();
        var id = liveOptions.IsSlave ? group.Self.FollowerBrokerId : 0;
        var answer = new BrokerEpochs(address.ClusterName, address.BrokerName, id, epochs, store.MaxPhysicalOffset);
        return request.CreateResponse(ResponseCode.Success, body: answer.Encode());
    }
}
