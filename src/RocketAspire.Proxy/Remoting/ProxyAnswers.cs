using RocketAspire.Client;
using RocketAspire.Protocol;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Proxy.Remoting;

/// <summary>Creates responses with the header of Apache's proxy, so that a client treats both proxies alike.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/remoting/activity/AbstractRemotingActivity.java
/// </remarks>
internal static class ProxyAnswers
{
    /// <summary>A response of the proxy itself. Its header is JSON, whatever the request's header is.</summary>
    public static RemotingCommand Of(int code, string? remark = null, ReadOnlyMemory<byte> body = default) =>
        new()
        {
            Code = code,
            Language = LanguageCode.Java,
            Version = RocketMQVersion.V5_3_3,
            Remark = remark,
            Body = body,
            SerializeType = SerializeType.Json,
        };

    public static RemotingCommand Error(string? remark) => Of(ResponseCode.SystemError, remark);

    public static RemotingCommand Unsupported(RemotingCommand request) =>
        Of(ResponseCode.RequestCodeNotSupported, $" request type {request.Code} not supported");

    /// <summary>Sets the two fields that every response to a served request has. They replace the broker's values.</summary>
    public static RemotingCommand Stamp(RemotingCommand response)
    {
        response.ExtFields.Add(MessageProperties.MsgRegion, "");
        response.ExtFields.Add(MessageProperties.TraceSwitch, false);
        return response;
    }
}
