using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Timers;

/// <summary>GET_ALL_DELAY_OFFSET (45): progress of the delay levels; slaves copy it.</summary>
internal sealed class GetAllDelayOffsetProcessor(DelayOffsetTable offsets) : ImmediateProcessor(RequestCode.GetAllDelayOffset)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request) =>
        request.CreateResponse(ResponseCode.Success, body: offsets.ToJson());
}
