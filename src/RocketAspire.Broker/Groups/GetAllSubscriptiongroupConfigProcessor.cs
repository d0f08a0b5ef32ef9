using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Groups;

/// <summary>GET_ALL_SUBSCRIPTIONGROUP_CONFIG (201): all consumer groups' settings; slaves copy them.</summary>
internal sealed class GetAllSubscriptiongroupConfigProcessor(SubscriptionGroupTable groups)
    : ImmediateProcessor(RequestCode.GetAllSubscriptiongroupConfig)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request) =>
        request.CreateResponse(ResponseCode.Success, body: groups.ToJson());
}
