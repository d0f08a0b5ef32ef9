using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Lite;

/// <summary>GET_LITE_GROUP_INFO (200078): how far a group is behind in its lite topics.</summary>
internal sealed class GetLiteGroupInfoProcessor(LiteReports reports)
    : ImmediateProcessor<GetLiteGroupInfoRequestHeader>(RequestCode.GetLiteGroupInfo)
{
    protected override RemotingCommand Process(
        RemotingConnection connection, RemotingCommand request, GetLiteGroupInfoRequestHeader header)
    {
        return reports.OfGroup(header.Group, header.LiteTopic, header.TopK) is { } body
            ? request.CreateResponse(ResponseCode.Success, body: body)
            : request.CreateResponse(ResponseCode.QueryNotFound, $"the group {header.Group} reads no lite topics");
    }
}
