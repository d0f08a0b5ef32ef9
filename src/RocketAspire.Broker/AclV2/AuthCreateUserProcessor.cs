using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.AclV2;

internal sealed class AuthCreateUserProcessor(AclV2Store? store, ILogger logger) : AclV2Processor(RequestCode.AuthCreateUser, store)
{
    protected override async ValueTask<RemotingCommand> AnswerAsync(
        AclV2Store store, RemotingConnection connection, RemotingCommand request)
    {
        if (request.ExtFields["username"] is not { Length: > 0 } name)
            return request.CreateResponse(ResponseCode.InvalidParameter, "The username is blank");
        var info = UserInfo.Decode(request.Body.Span) with { Username = name };
        if (AclV2User.Is(info.UserType, UserInfo.Super) && IsNoSuperUser(store, request))
            return request.CreateResponse(ResponseCode.SystemError, "The super user can only be create by super user");
        var user = AclV2User.From(info);
        await store.ChangeAsync(metadata => metadata.Create(user)).ConfigureAwait(false);
        AclV2Log.Changed(logger, AclInfo.UserPrefix + name, connection.RemoteAddress);
        return request.CreateResponse(ResponseCode.Success);
    }
}
