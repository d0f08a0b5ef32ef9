using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.AclV2;

/// <summary>
/// AUTH_CREATE_ACL (3006) and AUTH_UPDATE_ACL (3007), which do the same: each policy takes the place of the one for its resource.
/// </summary>
internal sealed class AuthPutAclProcessor(int code, AclV2Store? store, ILogger logger) : AclV2Processor(code, store)
{
    protected override async ValueTask<RemotingCommand> AnswerAsync(
        AclV2Store store, RemotingConnection connection, RemotingCommand request)
    {
        if (request.Body.IsEmpty || AclInfo.Decode(request.Body.Span) is not { Policies.Count: > 0 } acl)
            return request.CreateResponse(ResponseCode.SystemError, "The body of acl is null");
        var user = AclV2Metadata.UserOf(acl.Subject)
            ?? AclV2Metadata.UserOf(request.ExtFields["subject"])
            ?? throw new AclV2Exception("The subject type is null.");
        await store.ChangeAsync(metadata => metadata.PutPolicies(user, acl.Policies)).ConfigureAwait(false);
        AclV2Log.Changed(logger, AclInfo.UserPrefix + user, connection.RemoteAddress);
        return request.CreateResponse(ResponseCode.Success);
    }
}
