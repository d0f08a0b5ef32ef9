using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Clusters.Doctor.Replication;

namespace RocketAspire.Production.Recovery.Masters;

/// <summary>Where the queues of a slave end while its master is down.</summary>
internal sealed class SurvivingLog(RocketMQAdmin admin, string address, CancellationToken token)
{
    private readonly ConcurrentDictionary<(string Topic, int Queue), long> _ends = [];
    private readonly Dictionary<(string Topic, int Queue), DateTimeOffset> _lastStoredAt = [];

    /// <summary>The slave has all that its master stored before this time. Null when no queue tells a time.</summary>
    public DateTimeOffset? LastStoredAt { get; private set; }

    public static async Task<SurvivingLog> ReadAsync(RocketMQConnection connection, string address, CancellationToken token)
    {
        var log = new SurvivingLog(new(connection), address, token);
        var queries = new BrokerQueries(connection, token);
        var topics = (await queries.TopicsAsync(address)).Keys.ToList();
        var all = await FewAtATime.SelectAsync(topics, topic => queries.QueuesAsync(address, topic), token);
        foreach (var (topic, queues) in topics.Zip(all))
        {
            foreach (var (id, queue) in queues)
            {
                log._ends[(topic, id)] = queue.End;
                if (queue.LastStoredMs > 0) log._lastStoredAt[(topic, id)] = DateTimeOffset.FromUnixTimeMilliseconds(queue.LastStoredMs);
            }
        }

        if (log._lastStoredAt.Count > 0) log.LastStoredAt = log._lastStoredAt.Values.Max();
        return log;
    }

    /// <returns>The end of each queue whose offset lies beyond it.</returns>
    public async Task<Dictionary<OffsetKey, long>> EndsBeforeAsync(IReadOnlyDictionary<OffsetKey, long> offsets)
    {
        var keys = offsets.Keys.Where(key => offsets[key] > 0).ToList();
        var ends = await FewAtATime.SelectAsync(keys, key => EndAsync(key.Topic, key.Queue), token);
        return keys.Zip(ends).Where(one => offsets[one.First] > one.Second).ToDictionary();
    }

    /// <summary>The offset of the first message that was stored at most that long before <see cref="LastStoredAt"/>.</summary>
    public async Task<long> OffsetAsync(string topic, int queue, TimeSpan beforeLast)
    {
        if (LastStoredAt is not { } last) return 0;
        var end = await EndAsync(topic, queue);
        // For a time after a queue's last message, RocketMQ 4 would answer with that message.
        var hasEndedBefore = _lastStoredAt.TryGetValue((topic, queue), out var ofQueue) && ofQueue < last - beforeLast;
        if (end == 0 || hasEndedBefore) return end;
        var found = await admin.Topics.SearchOffsetAsync(address, topic, queue, last - beforeLast, token);
        return Math.Clamp(found, 0, end);
    }

    private async Task<long> EndAsync(string topic, int queue)
    {
        if (_ends.TryGetValue((topic, queue), out var known)) return known;
        try
        {
            return _ends[(topic, queue)] = await admin.GetMaxOffsetAsync(address, topic, queue, token);
        }
        catch (RocketMQResponseException e) when (e.Code == ResponseCode.TopicNotExist)
        {
            return 0;
        }
    }
}
