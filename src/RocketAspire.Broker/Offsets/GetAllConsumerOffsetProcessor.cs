using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Offsets;

/// <summary>GET_ALL_CONSUMER_OFFSET (43): all groups' progress; slaves copy it.</summary>
internal sealed class GetAllConsumerOffsetProcessor(ConsumerOffsetTable offsets) : ImmediateProcessor(RequestCode.GetAllConsumerOffset)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request) =>
        request.CreateResponse(ResponseCode.Success, body: offsets.ToJson(DataVersion.Zero));
}
