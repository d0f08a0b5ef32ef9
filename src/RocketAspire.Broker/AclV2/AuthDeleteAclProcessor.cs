using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.AclV2;

/// <summary>AUTH_DELETE_ACL (3008): a user's policy for a resource, or all of the user's.</summary>
internal sealed class AuthDeleteAclProcessor(AclV2Store? store, ILogger logger) : AclV2Processor(RequestCode.AuthDeleteAcl, store)
{
    protected override async ValueTask<RemotingCommand> AnswerAsync(
        AclV2Store store, RemotingConnection connection, RemotingCommand request)
    {
        var user = AclV2Metadata.UserOf(request.ExtFields["subject"]) ?? throw new AclV2Exception("The subject is null.");
        var text = request.ExtFields["resource"];
        var resource = AclV2Resource.Parse(text);
        // Apache's broker deletes all policies when it can't read the resource.
        if (resource is null && !string.IsNullOrWhiteSpace(text)) throw new AclV2Exception("The resource type is null.");
        await store.ChangeAsync(metadata => metadata.DeletePolicies(user, request.ExtFields["policyType"], resource)).ConfigureAwait(false);
        AclV2Log.Changed(logger, AclInfo.UserPrefix + user, connection.RemoteAddress);
        return request.CreateResponse(ResponseCode.Success);
    }
}
