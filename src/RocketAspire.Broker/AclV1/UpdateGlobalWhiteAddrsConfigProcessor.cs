using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.AclV1;

/// <summary>UPDATE_GLOBAL_WHITE_ADDRS_CONFIG (53): whose requests pass without an account.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/processor/AdminBrokerProcessor.java
/// </remarks>
internal sealed class UpdateGlobalWhiteAddrsConfigProcessor(AclV1Store? acl, ILogger logger)
    : ImmediateProcessor(RequestCode.UpdateGlobalWhiteAddrsConfig)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
    {
        if (request.ExtFields["globalWhiteAddrs"] is not { } text)
            return request.CreateResponse(ResponseCode.SystemError, "header field globalWhiteAddrs is missing");
        if (acl is null) return request.CreateResponse(ResponseCode.UpdateGlobalWhiteAddrsConfigFailed, AclV1Answers.NotEnabled);
        try
        {
            if (!acl.UpdateWhiteAddresses(AclV1Answers.Split(text)!, request.ExtFields["aclFileFullPath"]))
            {
                return request.CreateResponse(
                    ResponseCode.UpdateGlobalWhiteAddrsConfigFailed,
                    $"The globalWhiteAddresses[{text}] has been updated failed."
                );
            }
        }
        catch (AclV1Exception e)
        {
            return request.CreateResponse(ResponseCode.UpdateGlobalWhiteAddrsConfigFailed, e.Message);
        }

        AclV1Log.WhiteAddressesChanged(logger, connection.RemoteAddress);
        return request.CreateResponse(ResponseCode.Success);
    }
}
