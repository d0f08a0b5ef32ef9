using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Operations;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>The requests of the replication checks that can take a broker longer than the usual timeout.</summary>
internal sealed class BrokerQueries(RocketMQConnection connection, CancellationToken token)
{
    /// <summary>A broker's tables can have megabytes.</summary>
    private static readonly TimeSpan LeastTimeout = TimeSpan.FromSeconds(15);

    public Task<IReadOnlyDictionary<string, string>> RuntimeAsync(string address) => BrokerRuntime.ReadAsync(connection, address, token);

    public async Task<IReadOnlyDictionary<OffsetKey, long>> OffsetsAsync(string address) =>
        ConsumerOffsets.Decode((await AskAsync(address, RequestCode.GetAllConsumerOffset).ConfigureAwait(false)).Span)
            .SelectMany(static row => row.Value.Select(queue => (new OffsetKey(row.Key.Group, row.Key.Topic, queue.Key), queue.Value)))
            .ToDictionary();

    public async Task<IReadOnlyDictionary<string, TopicConfig>> TopicsAsync(string address) =>
        TopicConfigAndVersion.Decode((await AskAsync(address, RequestCode.GetAllTopicConfig).ConfigureAwait(false)).Span).TopicConfigTable;

    public async Task<NodeTables> TablesAsync(string address)
    {
        var topics = await TopicsAsync(address).ConfigureAwait(false);
        var groups = await AskAsync(address, RequestCode.GetAllSubscriptiongroupConfig).ConfigureAwait(false);
        var offsets = await OffsetsAsync(address).ConfigureAwait(false);
        return new(offsets, topics, SubscriptionGroupAndVersion.Decode(groups.Span).Groups);
    }

    /// <summary>Those of the groups that have a client at a broker. It answers with an error for the others.</summary>
    public async Task<List<string>> ConnectedAsync(string address, IReadOnlyList<string> groups)
    {
        var answers = await FewAtATime.SelectAsync(groups, IsConnectedAsync, token).ConfigureAwait(false);
        return [.. groups.Where((_, index) => answers[index])];

        async Task<bool> IsConnectedAsync(string group)
        {
            var header = new ConsumerGroupRequestHeader(group);
            var request = RemotingCommand.CreateRequest(RequestCode.GetConsumerConnectionList, header.ToExtFields());
            return (await connection.AskAsync(address, request, token).ConfigureAwait(false)).Code == ResponseCode.Success;
        }
    }

    /// <summary>The bounds of each queue of a topic; empty when the broker lacks the topic.</summary>
    public async Task<Dictionary<int, TopicOffset>> QueuesAsync(string address, string topic)
    {
        try
        {
            var answer = await AskAsync(address, RequestCode.GetTopicStatsInfo, new TopicRequestHeader(topic).ToExtFields())
                .ConfigureAwait(false);
            return TopicStatsTable.Decode(answer.Span).Queues.ToDictionary(static one => one.Key.QueueId, static one => one.Value);
        }
        catch (RocketMQResponseException e) when (e.Code == ResponseCode.TopicNotExist)
        {
            return [];
        }
    }

    private async Task<ReadOnlyMemory<byte>> AskAsync(string address, int code, ExtFields? fields = null)
    {
        var timeout = connection.Options.RequestTimeout > LeastTimeout ? connection.Options.RequestTimeout : LeastTimeout;
        var answer = await connection.AskAsync(address, RemotingCommand.CreateRequest(code, fields), token, timeout).ConfigureAwait(false);
        return answer.Code == ResponseCode.Success
            ? answer.Body
            : throw new RocketMQResponseException(address, code, answer.Code, answer.Remark);
    }
}
