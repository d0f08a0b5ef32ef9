using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Groups;

internal sealed class DeleteSubscriptiongroupProcessor(GroupDeletion deletion, ReleaseRules rules, ILogger logger)
    : HeaderProcessor<DeleteSubscriptionGroupRequestHeader>(RequestCode.DeleteSubscriptiongroup)
{
    protected override async ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection, RemotingCommand request, DeleteSubscriptionGroupRequestHeader header,
        CancellationToken cancellationToken)
    {
        var withOffsets = rules.DeleteOffsetsField is { } field ? request.ExtFields.GetBoolean(field, false) : header.CleanOffset;
        if (await deletion.DeleteAsync([header.GroupName], withOffsets).ConfigureAwait(false) is { } refusal)
            return request.CreateResponse(refusal.Code, refusal.Remark);
        Log.GroupDeleted(logger, header.GroupName, connection.RemoteAddress);
        return request.CreateResponse(ResponseCode.Success);
    }
}
