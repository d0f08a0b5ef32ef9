using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Timers;

/// <summary>
/// GET_TIMER_CHECK_POINT (60): a slave of Apache RocketMQ 5 asks every few seconds how far delivery of timed messages has come. Not
/// knowing, it would deliver them all again once it takes over.
/// </summary>
internal sealed class GetTimerCheckPointProcessor(TimerMessageService timers) : ImmediateProcessor(RequestCode.GetTimerCheckPoint)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request) =>
        timers.Checkpoint is { } checkpoint
            ? request.CreateResponse(ResponseCode.Success, body: checkpoint.ToBytes())
            : request.CreateResponse(ResponseCode.SystemError, "this broker does not deliver timed messages");
}
