using RocketAspire.Client;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Proxy.Remoting.Processors;

/// <summary>UNREGISTER_CLIENT (35): removes the connection from the named groups, whatever client id the request has.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/remoting/activity/ClientManagerActivity.java
/// </remarks>
internal sealed class UnregisterClientProcessor(Members members, TransactionGroups transactions)
    : ImmediateProcessor(RequestCode.UnregisterClient)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
    {
        members.Unregister(connection, request.ExtFields["producerGroup"], request.ExtFields["consumerGroup"]);
        transactions.RemoveAbsent();
        return ProxyAnswers.Of(ResponseCode.Success, "");
    }
}
