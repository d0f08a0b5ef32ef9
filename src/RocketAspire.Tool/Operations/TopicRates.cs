using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Operations.Lag;
using RocketAspire.Protocol.Messages;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Operations;

/// <summary><c>broker stats</c>: the rate of each topic and group, and their messages since local midnight.</summary>
/// <remarks>The sums come from offsets, because a broker's daily counter starts anew with the broker and stays zero for an hour.</remarks>
internal sealed class TopicRates(OperationCall call, FigureReader figures)
{
    private readonly RowReader _rows = new(call);
    private readonly ConcurrentDictionary<string, Task<Gathered<GroupProgress>>> _progress = [];

    public static async Task<IAnswer> ReadAsync(OperationCall call)
    {
        var brokers = await call.Admin.Brokers.ListAsync(call.Token);
        if (brokers.Count == 0) throw new RocketMQBrokerNotFoundException(null);
        var topics = (await call.Reader.GetTopicsAsync(call.Token))
            .Except(await TopicOperations.OwnTopicsAsync(call.Admin, call.Token))
            .Where(static topic => !topic.StartsWith('%') && !TopicNames.IsInternal(topic))
            .Order(StringComparer.Ordinal);
        var rows = await new TopicRates(call, new(call, brokers)).RowsAsync([.. topics]);
        return new AnswerTable("there is no topic", "topic", "group", "perSecond", "today").With(rows, row => row.Sums is { } known
            ? [row.Topic, row.Group, call.IsComplete ? known.Rate : null, AtLeast.Of(known.Today, call.IsComplete)]
            : [row.Topic, row.Group, AtLeast.Unknown, AtLeast.Unknown]);
    }

    private async Task<List<Row>> RowsAsync(List<string> topics)
    {
        await figures.LoadTopicsAsync();
        if (topics.Count > ProgressTable.FewGroups && figures.Uneven is { } uneven)
            await figures.LoadProgressAsync(uneven);
        var rows = await Pace.Reporting(call, "read", "topics", topics.Count).AskEachAsync(topics, RowsOfAsync);
        _rows.Report();
        return [.. rows.SelectMany(static ofTopic => ofTopic)];
    }

    private async Task<List<Row>> RowsOfAsync(string topic)
    {
        var state = await _rows.TryAsync($"topic {topic}", () => OfTopicAsync(topic));
        if (state is null) return [new(topic, null, null)];
        List<Row> rows = [new(topic, null, new(state.Rate, state.Today.Sum(static one => one.Skipped)))];
        foreach (var group in state.Groups)
        {
            var sums = await _rows.TryAsync($"group {group} in {topic}", () => OfGroupAsync(topic, group, state));
            rows.Add(new(topic, group, sums));
        }

        return rows;
    }

    private async Task<TopicState> OfTopicAsync(string topic)
    {
        var midnight = new DateTimeOffset(DateTime.Today);
        var queues = (await _rows.TakeAsync(figures.QueuesAsync(topic))).ToLookup(static one => one.Key.BrokerName);
        var today = await _rows.TakeAsync(figures.FromEachAsync(TodayAsync, queues.Contains));
        var groups = await _rows
            .TakeAsync(figures.FromEachAsync(node => call.Admin.Topics.GroupsAtAsync(node.Address, topic, call.Token), queues.Contains));
        return new(
            [.. today.Values.SelectMany(static ranges => ranges)],
            await _rows.TakeAsync(figures.RateAsync("TOPIC_PUT_NUMS", topic, queues.Contains)),
            new(groups.Values.SelectMany(static names => names), StringComparer.Ordinal),
            queues.Contains);

        async Task<List<OffsetMove>> TodayAsync(BrokerEndpoint node)
        {
            var ranges = new List<OffsetMove>();
            foreach (var (queue, bounds) in queues[node.BrokerName])
            {
                if (bounds.LastUpdateTimestamp < midnight.ToUnixTimeMilliseconds()) continue;
                var first = await call.Admin.Topics.SearchOffsetAsync(node.Address, topic, queue.QueueId, midnight, call.Token);
                ranges.Add(new(queue, first, bounds.MaxOffset));
            }

            return ranges;
        }
    }

    private async Task<Sums> OfGroupAsync(string topic, string group, TopicState state)
    {
        var offsets = (await _rows.TakeAsync(_progress.GetOrAdd(group, figures.ProgressAsync))).Queues.ToDictionary();
        return new(
            await _rows.TakeAsync(figures.RateAsync("GROUP_GET_NUMS", $"{topic}@{group}", state.IsAt)),
            state.Today.Sum(one => (one with { To = offsets.GetValueOrDefault(one.Queue)?.ConsumerOffset ?? 0 }).Skipped));
    }

    /// <param name="Today">The range of today's messages in each queue that has some.</param>
    /// <param name="IsAt">Whether a broker group has the topic.</param>
    private sealed record TopicState(List<OffsetMove> Today, double Rate, SortedSet<string> Groups, Func<string, bool> IsAt);

    private sealed record Sums(double Rate, long Today);

    private sealed record Row(string Topic, string? Group, Sums? Sums);
}
