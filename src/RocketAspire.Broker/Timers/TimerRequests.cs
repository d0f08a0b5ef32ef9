using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Timers;

internal sealed class TimerRequests(TimerMessageService timers)
{
    /// <summary>
    /// GET_TIMER_CHECK_POINT (60): a slave of Apache RocketMQ 5 asks every few seconds how far delivery of timed messages has come. Not
    /// knowing, it would deliver them all again once it takes over.
    /// </summary>
    public RemotingCommand GetCheckpoint(RemotingCommand request) =>
        timers.Checkpoint is { } checkpoint
            ? request.CreateResponse(ResponseCode.Success, body: checkpoint.ToBytes())
            : request.CreateResponse(ResponseCode.SystemError, "this broker does not deliver timed messages");

    /// <summary>
    /// GET_TIMER_METRICS (61): a slave of Apache RocketMQ 5 copies how many timed messages wait by topic. This broker doesn't count them by
    /// topic; the slave counts its own.
    /// </summary>
    /// <remarks>
    /// Source: TimerMetricsSerializeWrapper of
    /// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/store/src/main/java/org/apache/rocketmq/store/timer/TimerMetrics.java
    /// </remarks>
    public static byte[] GetMetrics()
    {
        var json = FastJsonWriter.StartBody();
        json.Key("dataVersion");
        json.Value(DataVersion.Zero);
        json.StartObject("timingCount");
        json.EndObject();
        return json.EndBody();
    }
}
