using RocketAspire.Client;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Proxy.Remoting.Processors;

/// <summary>CHECK_CLIENT_CONFIG (46) always succeeds, so an invalid SQL filter fails only at the first pull.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/remoting/activity/ClientManagerActivity.java
/// </remarks>
internal sealed class CheckClientConfigProcessor() : ImmediateProcessor(RequestCode.CheckClientConfig)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request) =>
        ProxyAnswers.Of(ResponseCode.Success, "");
}
