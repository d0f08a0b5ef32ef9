using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.AclV2;

/// <summary>AUTH_DELETE_USER (3003): deletes a user and its policies. An unknown user counts as deleted.</summary>
internal sealed class AuthDeleteUserProcessor(AclV2Store? store, ILogger logger) : AclV2Processor(RequestCode.AuthDeleteUser, store)
{
    protected override async ValueTask<RemotingCommand> AnswerAsync(
        AclV2Store store, RemotingConnection connection, RemotingCommand request)
    {
        if (request.ExtFields["username"] is not { Length: > 0 } name) throw new AclV2Exception("username can not be blank");
        var isNoSuperUser = IsNoSuperUser(store, request);
        await store.ChangeAsync(metadata => isNoSuperUser && metadata.Users.GetValueOrDefault(name) is { IsSuper: true }
            ? throw new AclV2Exception("The super user can only be update by super user")
            : metadata.DeleteUser(name)).ConfigureAwait(false);
        AclV2Log.Changed(logger, AclInfo.UserPrefix + name, connection.RemoteAddress);
        return request.CreateResponse(ResponseCode.Success);
    }
}
