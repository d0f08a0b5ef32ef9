using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Requests;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Groups;

internal sealed class UpdateAndCreateSubscriptiongroupProcessor(GroupChanges admin, ILogger logger) : IRequestProcessor
{
    public int Code => RequestCode.UpdateAndCreateSubscriptiongroup;

    public async ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection,
        RemotingCommand request,
        CancellationToken cancellationToken
    )
    {
        if (request.Read(SubscriptionGroupConfig.Decode, out var config) is { } unreadable) return unreadable;
        var refusal = await admin.PutAsync([config]).ConfigureAwait(false);
        if (refusal is var (code, remark)) return request.CreateResponse(code, remark);
        Log.GroupChanged(logger, config.GroupName, connection.RemoteAddress);
        return request.CreateResponse(ResponseCode.Success);
    }
}
