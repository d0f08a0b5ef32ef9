using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Proxy.Remoting.Processors;

/// <summary>HEART_BEAT (34). It ends at the proxy, so no broker creates the group or its retry topic.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/remoting/activity/ClientManagerActivity.java
/// </remarks>
internal sealed class HeartBeatProcessor(Members members) : ImmediateProcessor(RequestCode.HeartBeat)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
    {
        var heartbeat = HeartbeatData.Decode(request.Body.Span);
        var language = LanguageNames.Of(request.Language);
        members.Register(connection, new(heartbeat.ClientId, connection.RemoteAddress, language, request.Version), heartbeat);
        return ProxyAnswers.Of(ResponseCode.Success, "");
    }
}
