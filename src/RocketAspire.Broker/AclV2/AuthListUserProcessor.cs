using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.AclV2;

/// <summary>AUTH_LIST_USER (3005): all users, or those whose name has the filter in it.</summary>
internal sealed class AuthListUserProcessor(AclV2Store? store) : AclV2Processor(RequestCode.AuthListUser, store)
{
    protected override ValueTask<RemotingCommand> AnswerAsync(AclV2Store store, RemotingConnection connection, RemotingCommand request)
    {
        var filter = request.ExtFields["filter"];
        List<UserInfo> users =
        [
            .. store
                .Current.Users.Values.Where(user =>
                    string.IsNullOrWhiteSpace(filter) || user.Name.Contains(filter, StringComparison.Ordinal)
                )
                .Select(static user => user.Info),
        ];
        return ValueTask.FromResult(
            request.CreateResponse(ResponseCode.Success, body: users.Count == 0 ? null : UserInfo.EncodeList(users))
        );
    }
}
