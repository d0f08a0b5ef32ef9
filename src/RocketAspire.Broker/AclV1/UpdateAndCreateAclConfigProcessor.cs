using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.AclV1;

/// <summary>UPDATE_AND_CREATE_ACL_CONFIG (50): adds or changes an account in its file.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/processor/AdminBrokerProcessor.java
/// </remarks>
internal sealed class UpdateAndCreateAclConfigProcessor(AclV1Store? acl, ILogger logger)
    : ImmediateProcessor<CreateAccessConfigRequestHeader>(RequestCode.UpdateAndCreateAclConfig)
{
    protected override RemotingCommand Process(
        RemotingConnection connection, RemotingCommand request, CreateAccessConfigRequestHeader header)
    {
        if (acl is null) return request.CreateResponse(ResponseCode.UpdateAndCreateAclConfigFailed, AclV1Answers.NotEnabled);
        try
        {
            acl.Update(new AclV1AccountConfig
            {
                AccessKey = header.AccessKey,
                SecretKey = header.SecretKey,
                WhiteRemoteAddress = header.WhiteRemoteAddress,
                Admin = header.Admin,
                DefaultTopicPerm = header.DefaultTopicPerm,
                DefaultGroupPerm = header.DefaultGroupPerm,
                TopicPerms = AclV1Answers.Split(header.TopicPerms),
                GroupPerms = AclV1Answers.Split(header.GroupPerms),
            });
        }
        catch (AclV1Exception e)
        {
            return request.CreateResponse(ResponseCode.UpdateAndCreateAclConfigFailed, e.Message);
        }

        AclV1Log.AccountChanged(logger, header.AccessKey, connection.RemoteAddress);
        return request.CreateResponse(ResponseCode.Success);
    }
}
