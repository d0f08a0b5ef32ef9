using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Stats;

/// <summary>VIEW_BROKER_STATS_DATA (315): a counter's last minute, hour and day.</summary>
internal sealed class ViewBrokerStatsDataProcessor(BrokerStats stats)
    : ImmediateProcessor<ViewBrokerStatsDataRequestHeader>(RequestCode.ViewBrokerStatsData)
{
    protected override RemotingCommand Process(
        RemotingConnection connection, RemotingCommand request, ViewBrokerStatsDataRequestHeader header)
    {
        return stats.Find(header.StatsName, header.StatsKey) is { } data
            ? request.CreateResponse(ResponseCode.Success, body: data.Encode())
            : request.CreateResponse(ResponseCode.SystemError, $"The stats <{header.StatsName}> <{header.StatsKey}> not exist");
    }
}
