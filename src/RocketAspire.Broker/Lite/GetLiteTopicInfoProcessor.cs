using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Lite;

/// <summary>GET_LITE_TOPIC_INFO (200076): who subscribes to a lite topic, and what it holds.</summary>
internal sealed class GetLiteTopicInfoProcessor(LiteReports reports)
    : ImmediateProcessor<GetLiteTopicInfoRequestHeader>(RequestCode.GetLiteTopicInfo)
{
    protected override RemotingCommand Process(
        RemotingConnection connection, RemotingCommand request, GetLiteTopicInfoRequestHeader header)
    {
        return reports.OfLiteTopic(header.ParentTopic, header.LiteTopic) is { } body
            ? request.CreateResponse(ResponseCode.Success, body: body)
            : request.CreateResponse(ResponseCode.QueryNotFound, $"there is no lite topic {header.LiteTopic} in {header.ParentTopic}");
    }
}
