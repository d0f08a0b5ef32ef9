using RocketAspire.Client.Admin;
using RocketAspire.Clusters.Waits;
using RocketAspire.Hosting.Messages;
using RocketAspire.Operations.Reading;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Hosting.Survival;

/// <summary>The ends of queues at one time. Two of them tell which messages are new.</summary>
internal sealed class TopicEnds
{
    private readonly Dictionary<(string Broker, string Topic), List<QueueRange>> _queues = [];

    public static bool IsOfApplication(string topic) => Names.GroupOf(topic) is null && !TopicNames.IsInternal(topic);

    public static bool IsOfDeadLetters(string topic) => topic.StartsWith(TopicNames.DlqPrefix, StringComparison.Ordinal);

    /// <param name="topics">Null reads the topics of the application and those of dead letters.</param>
    public static async Task<TopicEnds> ReadAsync(IEnumerable<BrokerReading> brokers, IReadOnlyCollection<string>? topics = null)
    {
        var ends = new TopicEnds();
        foreach (var broker in brokers)
        {
            var table = await broker.Topics.ConfigureAwait(false);
            var names = topics ?? [.. table.Keys.Where(static topic => IsOfApplication(topic) || IsOfDeadLetters(topic))];
            var queues = await FewAtATime.SelectAsync(names, broker.QueuesAsync, broker.Call.Token).ConfigureAwait(false);
            foreach (var (topic, ofTopic) in names.Zip(queues)) ends._queues[(broker.Group!, topic)] = ofTopic;
        }

        return ends;
    }

    /// <summary>The parts of a topic's queues in one broker group that <paramref name="earlier"/> lacks.</summary>
    public List<QueueRange> Since(TopicEnds earlier, string broker, string topic)
    {
        var before = earlier._queues.GetValueOrDefault((broker, topic), []);
        var queues = _queues.GetValueOrDefault((broker, topic), []);
        return [.. queues.Select(queue => queue.From(before.Find(one => one.Id == queue.Id)?.End)).Where(static part => part.Count > 0)];
    }

    public long EndOf(string broker, string topic, int queueId) =>
        _queues.GetValueOrDefault((broker, topic))?.Find(queue => queue.Id == queueId)?.End ?? 0;

    /// <summary>The topics that have new messages, with their number.</summary>
    public List<(string Topic, long Count)> NewSince(TopicEnds earlier)
    {
        var counts = _queues.Keys.Select(key => (key.Topic, Count: Since(earlier, key.Broker, key.Topic).Sum(static part => part.Count)));
        var topics = counts.Where(static one => one.Count > 0).GroupBy(static one => one.Topic);
        return [.. topics.Select(static same => (same.Key, same.Sum(static one => one.Count))).OrderBy(static one => one.Key)];
    }
}
