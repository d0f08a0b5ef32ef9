using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Operations.Lag;

namespace RocketAspire.Console.Cluster;

/// <param name="Messages">How many messages its brokers keep.</param>
/// <param name="Rate">Stored messages per second since the reading before; null at the first one.</param>
/// <param name="IsPartial">Whether the figures lack a broker.</param>
public sealed record TopicRow(long Messages, double? Rate, bool IsPartial);

/// <summary>Counts the messages of the topics that pages show, in turns.</summary>
internal sealed class TopicRowReader(ClusterGateway gateway, TimeProvider time)
{
    private const int RequestsPerSecond = 8;

    /// <summary>So many topics are read also while no page shows them, so that the list opens with its figures.</summary>
    private const int FirstPage = 50;

    private readonly ConcurrentDictionary<string, Reading> _readings = new(StringComparer.Ordinal);

    public RequestTurns Turns { get; } = new(RequestsPerSecond, time);

    public async Task<IReadOnlyDictionary<string, TopicRow>> ReadAsync(ClusterSnapshot now, CancellationToken cancellationToken)
    {
        var topics = now.RankedTopics()
            .Where(static topic => topic.Kind is not (TopicKind.System or TopicKind.Retry or TopicKind.DeadLetter))
            .Take(FirstPage)
            .Union(now.Topics.Where(topic => Turns.IsShown(topic.Name)))
            .ToDictionary(static topic => topic.Name, StringComparer.Ordinal);
        foreach (var hidden in _readings.Keys.Except(topics.Keys)) _readings.TryRemove(hidden, out _);
        var reader = new FigureReader(gateway.Context with { Token = cancellationToken }, now.Masters) { Uneven = now.Uneven };
        bool IsUrgent(string name) => Turns.IsShown(name) || _readings.GetValueOrDefault(name)?.Rate is null;
        await Turns.RunAsync(
            topics.Keys.Select(name => (name, IsUrgent(name) ? RequestTurns.Often : RequestTurns.Seldom)),
            name => ReadAsync(topics[name], reader)).ConfigureAwait(false);

        // A broker group that has left took its list of topics with it, so it may have had any of them.
        var hasUnlisted = now.Unread.Any(broker => !now.Topics.Any(topic => topic.Configs.ContainsKey(broker)));
        return _readings.Where(one => topics.ContainsKey(one.Key)).ToDictionary(
            static one => one.Key,
            one => new TopicRow(
                one.Value.Messages,
                one.Value.Rate,
                hasUnlisted
                    || topics[one.Key].Configs.Keys.Except(one.Value.Ends.Keys.Except(now.Unread)).Any()),
            StringComparer.Ordinal);
    }

    private async Task<int> ReadAsync(TopicSummary topic, FigureReader reader)
    {
        var queues = (await reader.QueuesAsync(topic.Name, topic.Configs.ContainsKey).ConfigureAwait(false)).Value;
        var messages = queues.Sum(static queue => queue.Value.MaxOffset - queue.Value.MinOffset);
        var ends = queues.AggregateBy(static queue => queue.Key.BrokerName, 0L, static (sum, queue) => sum + queue.Value.MaxOffset)
            .ToDictionary();
        var at = time.GetUtcNow();
        double? rate = _readings.TryGetValue(topic.Name, out var last) && at > last.At
            ? ends.Sum(end => Math.Max(0, end.Value - last.Ends.GetValueOrDefault(end.Key, end.Value))) / (at - last.At).TotalSeconds
            : null;
        _readings[topic.Name] = new(at, ends, messages, rate);
        return topic.Configs.Count;
    }

    /// <param name="Ends">The sum of the queues' end offsets, by broker.</param>
    private sealed record Reading(DateTimeOffset At, Dictionary<string, long> Ends, long Messages, double? Rate);
}
