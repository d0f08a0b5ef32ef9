using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Proxy.Remoting.Processors;

/// <summary>The requests about clients, which end at the proxy.</summary>
/// <remarks>
/// Sources:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/remoting/activity/ClientManagerActivity.java
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/remoting/activity/ConsumerManagerActivity.java
/// </remarks>
internal sealed class MemberRequests(Members members, TransactionGroups transactions)
{
    /// <summary>HEART_BEAT (34). It ends at the proxy, so no broker creates the group or its retry topic.</summary>
    public RemotingCommand Heartbeat(RemotingConnection connection, RemotingCommand request)
    {
        var heartbeat = HeartbeatData.Decode(request.Body.Span);
        var language = LanguageNames.Of(request.Language);
        members.Register(connection, new(heartbeat.ClientId, connection.RemoteAddress, language, request.Version), heartbeat);
        return ProxyAnswers.Of(ResponseCode.Success, "");
    }

    /// <summary>UNREGISTER_CLIENT (35): removes the connection from the named groups, whatever client id the request has.</summary>
    public RemotingCommand Unregister(RemotingConnection connection, RemotingCommand request)
    {
        members.Unregister(connection, request.ExtFields["producerGroup"], request.ExtFields["consumerGroup"]);
        transactions.RemoveAbsent();
        return ProxyAnswers.Of(ResponseCode.Success, "");
    }

    /// <summary>CHECK_CLIENT_CONFIG (46) always succeeds, so an invalid SQL filter fails only at the first pull.</summary>
    public static RemotingCommand CheckConfig(RemotingCommand request) =>
        ProxyAnswers.Of(ResponseCode.Success, "");

    /// <summary>GET_CONSUMER_LIST_BY_GROUP (38) and GET_CONSUMER_CONNECTION_LIST (203), answered from the proxy's own table.</summary>
    public RemotingCommand GetConsumers(RemotingCommand request)
    {
        var name = request.ExtFields["consumerGroup"] ?? "";
        var wantsIds = request.Code == RequestCode.GetConsumerListByGroup;
        var absent = wantsIds ? ResponseCode.SystemError : ResponseCode.ConsumerNotOnline;
        if (members.FindConsumers(name) is not { } group) return ProxyAnswers.Of(absent, $"the consumer group[{name}] not online");
        var body = wantsIds ? new ConsumerIdList([.. group.Connections.Select(static one => one.ClientId)]).Encode() : group.Encode();
        return ProxyAnswers.Of(ResponseCode.Success, body: body);
    }
}
