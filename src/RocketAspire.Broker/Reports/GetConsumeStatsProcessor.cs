using RocketAspire.Broker.Lite;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Reports;

/// <summary>GET_CONSUME_STATS (208): how far a group is in each queue of its topics.</summary>
internal sealed class GetConsumeStatsProcessor(ConsumeStatsReader reader, LiteGroups liteGroups)
    : ImmediateProcessor<GetConsumeStatsRequestHeader>(RequestCode.GetConsumeStats)
{
    protected override RemotingCommand Process(
        RemotingConnection connection, RemotingCommand request, GetConsumeStatsRequestHeader header)
    {
        var queues = new List<KeyValuePair<MessageQueue, ConsumeOffset>>();
        var tps = 0.0;
        var isListed = header.Topics.Count > 0;
        var wanted =
            isListed ? header.Topics
            : string.IsNullOrWhiteSpace(header.Topic) ? liteGroups.TopicsOf(header.ConsumerGroup)
            : [header.Topic];
        foreach (var name in wanted)
        {
            if (reader.Read(header.ConsumerGroup, name, isOrder: false, isSubscribed: !isListed) is not { } stats) continue;
            queues.AddRange(stats.Queues);
            tps += stats.ConsumeTps;
        }

        var body = new ConsumeStats(queues, tps).Encode(StandardJson.IsWanted(request));
        var answer = request.CreateResponse(ResponseCode.Success, body: body);
        // Tells our client that the offsets in this topic only stand for a backlog, and can't be set.
        if (liteGroups.ParentOf(header.ConsumerGroup) is { } parent) answer.ExtFields.Add("liteParent", parent);
        return answer;
    }
}
