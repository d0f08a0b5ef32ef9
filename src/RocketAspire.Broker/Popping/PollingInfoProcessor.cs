using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Popping;

/// <summary>POLLING_INFO (200055): how many of a group's pops wait for a queue.</summary>
internal sealed class PollingInfoProcessor(PopCheck check, PopHoldTable holds)
    : ImmediateProcessor<PollingInfoRequestHeader>(RequestCode.PollingInfo)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request, PollingInfoRequestHeader header)
    {
        if (check.CheckRead(connection, "peeking message", header.ConsumerGroup, header.Topic, header.QueueId, out _) is { } refusal)
            return request.CreateResponse(refusal.Code, refusal.Remark);

        var response = request.CreateResponse(ResponseCode.Success);
        response.ExtFields.Add("pollingNum", holds.CountOf(header.Topic, header.ConsumerGroup, header.QueueId));
        return response;
    }
}
