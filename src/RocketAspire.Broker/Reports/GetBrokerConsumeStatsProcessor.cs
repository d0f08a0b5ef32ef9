using RocketAspire.Broker.Lite;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Reports;

/// <summary>GET_BROKER_CONSUME_STATS (317): all groups with their places in all their topics.</summary>
internal sealed class GetBrokerConsumeStatsProcessor(
    ConsumeStatsReader reader,
    SubscriptionGroupTable groups,
    LiteGroups liteGroups,
    BrokerAddress address) : ImmediateProcessor<GetConsumeStatsInBrokerRequestHeader>(RequestCode.GetBrokerConsumeStats)
{
    protected override RemotingCommand Process(
        RemotingConnection connection, RemotingCommand request, GetConsumeStatsInBrokerRequestHeader header)
    {
        var all = new List<KeyValuePair<string, IReadOnlyList<ConsumeStats>>>();
        var behind = 0L;
        foreach (var group in groups.Names)
        {
            var ofGroup = new List<ConsumeStats>();
            foreach (var topic in liteGroups.TopicsOf(group))
            {
                if (reader.Read(group, topic, header.IsOrder) is not { } stats) continue;
                ofGroup.Add(stats);
                foreach (var (_, offset) in stats.Queues) behind += offset.BrokerOffset - offset.ConsumerOffset;
            }

            all.Add(new(group, ofGroup));
        }

        return request.CreateResponse(
            ResponseCode.Success,
            body: new ConsumeStatsList(address.Text, all, behind).Encode(StandardJson.IsWanted(request))
        );
    }
}
