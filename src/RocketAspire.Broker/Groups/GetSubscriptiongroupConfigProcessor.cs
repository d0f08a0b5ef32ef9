using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Groups;

internal sealed class GetSubscriptiongroupConfigProcessor(SubscriptionGroupTable groups)
    : ImmediateProcessor<GroupRequestHeader>(RequestCode.GetSubscriptiongroupConfig)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request, GroupRequestHeader header)
    {
        return groups.Peek(header.Group) is { } group
            ? request.CreateResponse(ResponseCode.Success, body: group.Encode())
            : request.CreateResponse(ResponseCode.SubscriptionGroupNotExist, $"No group in this broker. group: {header.Group}");
    }
}
