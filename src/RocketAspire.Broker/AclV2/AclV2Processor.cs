using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.AclV2;

/// <remarks>
/// Source, with its words:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/broker/src/main/java/org/apache/rocketmq/broker/processor/AdminBrokerProcessor.java
/// </remarks>
internal abstract class AclV2Processor(int code, AclV2Store? store) : IRequestProcessor
{
    private const string Off = "authenticationEnabled is false at this broker";

    public int Code => code;

    public async ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection,
        RemotingCommand request,
        CancellationToken cancellationToken
    )
    {
        if (store is null) return request.CreateResponse(ResponseCode.SystemError, Off);
        try
        {
            return await AnswerAsync(store, connection, request).ConfigureAwait(false);
        }
        catch (AclV2Exception e)
        {
            return request.CreateResponse(ResponseCode.NoPermission, e.Message);
        }
        catch (IOException)
        {
            return request.CreateResponse(ResponseCode.SystemError, "An system error occurred, please try again later.");
        }
    }

    /// <exception cref="AclV2Exception">It is refused.</exception>
    protected abstract ValueTask<RemotingCommand> AnswerAsync(AclV2Store store, RemotingConnection connection, RemotingCommand request);

    /// <summary>Whether the caller may not change super users. Without an AccessKey the broker asks for no account.</summary>
    protected static bool IsNoSuperUser(AclV2Store store, RemotingCommand request)
    {
        var name = request.ExtFields[AclCredentials.AccessKeyField];
        if (string.IsNullOrEmpty(name)) return false;
        return store.Current.Users.TryGetValue(name, out var user) ? !user.IsSuper : throw new AclV2Exception($"User:{name} is not found");
    }
}
