using RocketAspire.Clusters.Waits;
using RocketAspire.Operations;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Hosting.Messages;

/// <summary>The offsets of a queue's first message and of its next one.</summary>
internal sealed record QueueRange(string Topic, int Id, long First, long End)
{
    public long CountFrom(long offset) => Math.Max(0, End - Math.Max(First, offset));
}

/// <summary>One broker in a <see cref="ClusterReading"/>. It requests each table once, on first use, and queues on each call.</summary>
internal sealed class BrokerReading(OperationContext call, string group, string name, string address)
{
    public OperationContext Call => call;

    public string Group => group;

    public string Name => name;

    public string Address => address;

    public bool Answers { get; init; } = true;

    public bool Leads { get; init; }

    /// <summary>Whether this replica can't answer for its group.</summary>
    public bool IsStale { get; init; }

    public Task<IReadOnlyDictionary<string, TopicConfig>> Topics => field ??= MasterTables.TopicsAsync(call, address);

    public Task<IReadOnlyDictionary<string, SubscriptionGroupConfig>> Groups => field ??= MasterTables.GroupsAsync(call, address);

    public Task<BrokerSetup> Setup => field ??= BrokerSetup.ReadAsync(call.Connection, address, call.Token);

    public Task<IReadOnlyDictionary<string, string>> Runtime => field ??= BrokerRuntime.ReadAsync(call.Connection, address, call.Token);

    /// <summary>The whole table, because a request for a single offset may answer 0 for a missing one.</summary>
    public Task<Dictionary<(string Topic, string Group), Dictionary<int, long>>> Offsets => field ??= ReadOffsetsAsync();

    /// <summary>-1 when the broker has none.</summary>
    public async Task<long> OffsetAsync(string consumerGroup, QueueRange queue) =>
        (await Offsets.ConfigureAwait(false)).GetValueOrDefault((queue.Topic, consumerGroup))?.GetValueOrDefault(queue.Id, -1) ?? -1;

    /// <summary>Whether the broker has stored messages that its queues don't show yet.</summary>
    public async Task<bool> IsDispatchingAsync() =>
        WaitingQueues.Number((await Runtime.ConfigureAwait(false)).GetValueOrDefault("dispatchBehindBytes")) > 0;

    /// <summary>The topic's queues that have messages.</summary>
    /// <exception cref="InvalidDataException">A replica may have messages of a topic whose settings it hasn't copied yet.</exception>
    public async Task<List<QueueRange>> QueuesAsync(string topic)
    {
        var config = (await Topics.ConfigureAwait(false)).GetValueOrDefault(topic);
        // A broker creates a group's own topics with their first message, which may be newer than the table.
        var count = config is not null ? Math.Max(config.ReadQueueNums, config.WriteQueueNums)
            : Names.GroupOf(topic) is not null ? 1
            : Leads || TopicNames.IsSystem(topic) ? 0
            : throw new InvalidDataException($"it has no leader, and {name} doesn't know topic {topic}");
        var queues = await call.AskEachAsync(Enumerable.Range(0, count), async id =>
        {
            var end = await call.Admin.GetMaxOffsetAsync(address, topic, id, call.Token).ConfigureAwait(false);
            var first = end > 0 ? await call.Admin.GetMinOffsetAsync(address, topic, id, call.Token).ConfigureAwait(false) : 0;
            return new QueueRange(topic, id, Math.Max(0, first), end);
        }).ConfigureAwait(false);
        return [.. queues.Where(static queue => queue.End > queue.First)];
    }

    /// <summary>Returns what <paramref name="keep"/> makes of each message.</summary>
    /// <exception cref="InvalidDataException">The broker doesn't hand out the last message of a queue.</exception>
    public async Task<List<T>> ReadAsync<T>(IEnumerable<QueueRange> queues, Func<MessageRecord, T> keep)
    {
        List<T> kept = [];
        foreach (var queue in queues)
        {
            var read = await WaitingQueues.PullAsync(
                call, address, (queue.Topic, queue.Id), queue.First, queue.End, record => (record.QueueOffset, Kept: keep(record)))
                .ConfigureAwait(false);
            if (read is not [.., var last] || last.QueueOffset < queue.End - 1)
                throw new InvalidDataException($"{name} doesn't hand out all messages of queue {queue.Id} of topic {queue.Topic}");
            kept.AddRange(read.Select(static one => one.Kept));
        }

        return kept;
    }

    /// <summary>Returns what <paramref name="keep"/> makes of each message of a topic.</summary>
    public async Task<List<T>> ReadAsync<T>(string topic, Func<MessageRecord, T> keep) =>
        await ReadAsync(await QueuesAsync(topic).ConfigureAwait(false), keep).ConfigureAwait(false);

    private async Task<Dictionary<(string Topic, string Group), Dictionary<int, long>>> ReadOffsetsAsync()
    {
        var request = RemotingCommand.CreateRequest(RequestCode.GetAllConsumerOffset);
        return ConsumerOffsets.Decode((await call.Connection.DemandAsync(address, request, call.Token).ConfigureAwait(false)).Body.Span);
    }
}
