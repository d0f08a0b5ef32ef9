using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Topics;

/// <summary>GET_TOPIC_STATS_INFO (202): first and last message of each of a topic's queues.</summary>
internal sealed class GetTopicStatsInfoProcessor(TopicConfigTable topics, MessageStore store, BrokerAddress address, ReleaseRules rules)
    : ImmediateProcessor<TopicRequestHeader>(RequestCode.GetTopicStatsInfo)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request, TopicRequestHeader header)
    {
        if (topics.Find(header.Topic) is not { } topic)
            return request.CreateResponse(ResponseCode.TopicNotExist, $"topic[{header.Topic}] not exist");

        var count = rules.TopicStatsListReadQueues ? Math.Max(topic.WriteQueueNums, topic.ReadQueueNums) : topic.WriteQueueNums;
        var queues = new List<KeyValuePair<MessageQueue, TopicOffset>>(count);
        for (var queueId = 0; queueId < count; queueId++)
        {
            var (min, max) = store.QueueBounds(header.Topic, queueId);
            var updatedAt = max > min ? store.StoreTimeAt(header.Topic, queueId, max - 1) : 0;
            queues.Add(
                new(new(header.Topic, address.BrokerName, queueId), new(Math.Max(0, min), Math.Max(0, max), Math.Max(0, updatedAt)))
            );
        }

        return request.CreateResponse(ResponseCode.Success, body: new TopicStatsTable(queues).Encode(StandardJson.IsWanted(request)));
    }
}
