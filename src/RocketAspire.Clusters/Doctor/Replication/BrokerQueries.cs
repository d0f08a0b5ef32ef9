using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Client.Common;
using RocketAspire.Operations;
using RocketAspire.Operations.Reading;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>The requests of the replication checks that can take a broker longer than the usual timeout.</summary>
internal sealed class BrokerQueries(RocketMQConnection connection, CancellationToken token)
{
    /// <summary>A broker's tables can have megabytes.</summary>
    private static readonly TimeSpan LeastTimeout = TimeSpan.FromSeconds(15);

    /// <summary>With entries of this size, Apache fills the file of a queue up to its first message.</summary>
    private const int BlankSize = int.MaxValue;

    private TimeSpan Timeout => connection.Options.RequestTimeout > LeastTimeout ? connection.Options.RequestTimeout : LeastTimeout;

    public Task<IReadOnlyDictionary<string, string>> RuntimeAsync(string address) => BrokerRuntime.ReadAsync(connection, address, token);

    public async Task<IReadOnlyDictionary<OffsetKey, long>> OffsetsAsync(string address)
    {
        var table = await ReaderOf(address).Offsets.ConfigureAwait(false);
        Dictionary<OffsetKey, long> offsets = [];
        foreach (var ((topic, group), queues) in table.Rows)
        {
            foreach (var (id, offset) in queues) offsets[new(group, topic, id)] = offset;
        }

        return offsets;
    }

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
    public async Task<Dictionary<int, QueueRange>> QueuesAsync(string address, string topic)
    {
        var queues = await ReaderOf(address).ListQueuesAsync(topic).ConfigureAwait(false);
        return queues.ToDictionary(static queue => queue.Id);
    }

    /// <summary>Where the first message of a range is in the broker's log; null when the queue has none at that offset.</summary>
    public async Task<long?> FirstPositionAsync(string address, QueueRange range) =>
        await FirstEntryAsync(address, range).ConfigureAwait(false) is { Size: not BlankSize } entry ? entry.Position : null;

    /// <summary>Whether a queue has messages, and none at offset 0.</summary>
    /// <remarks>After a restart, Apache counts blank entries as messages while its log has its first file.</remarks>
    public async Task<bool> BeginsLateAsync(string address, QueueRange queue) =>
        queue.First > 0 ? queue.Count > 0 : await FirstEntryAsync(address, queue).ConfigureAwait(false) is { Size: BlankSize };

    private async Task<(long Position, int Size)?> FirstEntryAsync(string address, QueueRange range)
    {
        if (range.Count == 0) return null;
        var found = await new RocketMQAdmin(connection).Messages
            .GetQueueEntriesAsync(address, range.Topic, range.Id, range.First, 1, null, token).ConfigureAwait(false);
        return found.Entries is [var entry, ..] ? (entry.PhysicOffset, entry.PhysicSize) : null;
    }

    private BrokerReader ReaderOf(string address)
    {
        var admin = new RocketMQAdmin(connection);
        return new(new(connection, admin, admin, GroupNames.Tools, token), address) { Timeout = Timeout };
    }

    private async Task<ReadOnlyMemory<byte>> AskAsync(string address, int code)
    {
        var answer = await connection.AskAsync(address, RemotingCommand.CreateRequest(code), token, Timeout).ConfigureAwait(false);
        return answer.Demand(address, code).Body;
    }
}
