using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Proxy.Remoting.Processors;

/// <summary>GET_CONSUMER_LIST_BY_GROUP (38) and GET_CONSUMER_CONNECTION_LIST (203), answered from the proxy's own table.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/remoting/activity/ConsumerManagerActivity.java
/// </remarks>
internal sealed class GetConsumersProcessor(int code, Members members) : IRequestProcessor
{
    public int Code => code;

    public ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection,
        RemotingCommand request,
        CancellationToken cancellationToken
    )
    {
        var name = request.ExtFields["consumerGroup"] ?? "";
        var wantsIds = code == RequestCode.GetConsumerListByGroup;
        var absent = wantsIds ? ResponseCode.SystemError : ResponseCode.ConsumerNotOnline;
        if (members.FindConsumers(name) is not { } group) return new(ProxyAnswers.Of(absent, $"the consumer group[{name}] not online"));
        var body = wantsIds ? new ConsumerIdList([.. group.Connections.Select(static one => one.ClientId)]).Encode() : group.Encode();
        return new(ProxyAnswers.Of(ResponseCode.Success, body: body));
    }
}
