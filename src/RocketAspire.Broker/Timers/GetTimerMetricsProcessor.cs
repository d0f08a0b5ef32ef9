using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Timers;

/// <summary>
/// GET_TIMER_METRICS (61): a slave of Apache RocketMQ 5 copies how many timed messages wait by topic. This broker doesn't count them by
/// topic; the slave
/// counts its own.
/// </summary>
/// <remarks>
/// Source: TimerMetricsSerializeWrapper of
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/store/src/main/java/org/apache/rocketmq/store/timer/TimerMetrics.java
/// </remarks>
internal sealed class GetTimerMetricsProcessor() : ImmediateProcessor(RequestCode.GetTimerMetrics)
{
    private readonly byte[] _none = Encode();

    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request) =>
        request.CreateResponse(ResponseCode.Success, body: _none);

    private static byte[] Encode()
    {
        var json = new FastJsonWriter();
        json.StartObject();
        json.Key("dataVersion");
        DataVersion.Zero.Write(json);
        json.StartObject("timingCount");
        json.EndObject();
        json.EndObject();
        return json.ToArray();
    }
}
