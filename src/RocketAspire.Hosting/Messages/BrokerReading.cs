using RocketAspire.Client;
using RocketAspire.Clusters.Waits;
using RocketAspire.Operations;
using RocketAspire.Operations.Reading;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Hosting.Messages;

/// <summary>One broker in a <see cref="ClusterReading"/>, with its role at that time.</summary>
internal sealed class BrokerReading(OperationContext call, string address) : BrokerReader(call, address)
{
    public bool Answers { get; init; } = true;

    public bool Leads { get; init; }

    /// <summary>Whether this replica can't answer for its group.</summary>
    public bool IsStale { get; init; }

    /// <summary>The topic's queues that have messages.</summary>
    /// <exception cref="InvalidDataException">A replica may have messages of a topic whose settings it hasn't copied yet.</exception>
    public async Task<List<QueueRange>> FilledQueuesAsync(string topic)
    {
        var topics = await Topics.ConfigureAwait(false);
        var config = topics.GetValueOrDefault(topic);
        var count = config is null ? QueueCountOfUnknown(topic) : Math.Max(config.ReadQueueNums, config.WriteQueueNums);
        // A master that lacks the end of its log lists several queues all the same. It refuses this request, which makes a gap.
        if (count > 1) await Call.Admin.GetMaxOffsetAsync(Address, topic, 0, Call.Token).ConfigureAwait(false);
        var queues = await QueuesAsync(topic, count).ConfigureAwait(false);
        return queues.FindAll(static queue => queue.Count > 0);
    }

    /// <summary>Returns what <paramref name="keep"/> makes of each message of a topic.</summary>
    /// <exception cref="InvalidDataException">The broker doesn't hand out the last message of a queue.</exception>
    public async Task<List<T>> ReadAsync<T>(string topic, Func<MessageRecord, T> keep)
    {
        List<T> kept = [];
        foreach (var queue in await FilledQueuesAsync(topic).ConfigureAwait(false))
            kept.AddRange(await PullAllAsync(queue, keep).ConfigureAwait(false));
        return kept;
    }

    private int QueueCountOfUnknown(string topic)
    {
        // A broker creates a group's own topics with their first message, which may be newer than the table.
        if (Names.GroupOf(topic) is not null) return 1;
        if (Leads || TopicNames.IsSystem(topic)) return 0;
        throw new InvalidDataException($"it has no leader, and {Name} doesn't know topic {topic}");
    }
}
