using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.AclV1;

/// <summary>DELETE_ACL_CONFIG (51): takes an account out of its file.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/processor/AdminBrokerProcessor.java
/// </remarks>
internal sealed class DeleteAclConfigProcessor(AclV1Store? acl, ILogger logger) : ImmediateProcessor(RequestCode.DeleteAclConfig)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
    {
        if (request.ExtFields["accessKey"] is not { } accessKey)
            return request.CreateResponse(ResponseCode.SystemError, "header field accessKey is missing");
        if (acl is null) return request.CreateResponse(ResponseCode.DeleteAclConfigFailed, AclV1Answers.NotEnabled);
        try
        {
            if (!acl.Delete(accessKey))
            {
                return request.CreateResponse(
                    ResponseCode.DeleteAclConfigFailed,
                    $"The accesskey[{accessKey}] corresponding to accessConfig has been deleted failed."
                );
            }
        }
        catch (AclV1Exception e)
        {
            return request.CreateResponse(ResponseCode.DeleteAclConfigFailed, e.Message);
        }

        AclV1Log.AccountChanged(logger, accessKey, connection.RemoteAddress);
        return request.CreateResponse(ResponseCode.Success);
    }
}
