using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.AclV2;

/// <summary>AUTH_UPDATE_USER (3002): changes what the body says and leaves the rest.</summary>
internal sealed class AuthUpdateUserProcessor(AclV2Store? store, ILogger logger) : AclV2Processor(RequestCode.AuthUpdateUser, store)
{
    private const string OnlySuper = "The super user can only be update by super user";

    protected override async ValueTask<RemotingCommand> AnswerAsync(
        AclV2Store store, RemotingConnection connection, RemotingCommand request)
    {
        if (request.ExtFields["username"] is not { Length: > 0 } name)
            return request.CreateResponse(ResponseCode.InvalidParameter, "The username is blank");
        var info = UserInfo.Decode(request.Body.Span);
        var isNoSuperUser = IsNoSuperUser(store, request);
        if (AclV2User.Is(info.UserType, UserInfo.Super) && isNoSuperUser)
            return request.CreateResponse(ResponseCode.SystemError, OnlySuper);
        await store
            .ChangeAsync(metadata =>
                isNoSuperUser && metadata.Users.GetValueOrDefault(name) is { IsSuper: true }
                    ? throw new AclV2Exception(OnlySuper)
                    : metadata.Update(name, info)
            )
            .ConfigureAwait(false);
        AclV2Log.Changed(logger, AclInfo.UserPrefix + name, connection.RemoteAddress);
        return request.CreateResponse(ResponseCode.Success);
    }
}
