using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;
using RocketAspire.Tool.Output;
using WireQueue = RocketAspire.Protocol.Bodies.MessageQueue;

namespace RocketAspire.Tool.Operations;

/// <summary><c>broker stats</c>: the rate of each topic and group, and their messages since local midnight.</summary>
/// <remarks>The sums come from offsets, because a broker's daily counter starts anew with the broker and stays zero for an hour.</remarks>
internal static class TopicRates
{
    public static async Task<IAnswer> ReadAsync(OperationCall call)
    {
        var serving = (await call.Admin.Brokers.ListAsync(call.Token).ConfigureAwait(false))
            .DistinctBy(static one => one.BrokerName).ToList();
        if (serving.Count == 0) throw new RocketMQBrokerNotFoundException(null);
        var own = await TopicOperations.OwnTopicsAsync(call.Admin, call.Token).ConfigureAwait(false);
        var reader = new RowReader(call);
        var rows = new List<(string Topic, string? Group, Figures? Figures)>();
        foreach (var topic in (await call.Admin.GetTopicsAsync(call.Token).ConfigureAwait(false)).Except(own).Order(StringComparer.Ordinal))
        {
            if (topic.StartsWith('%') || TopicNames.IsInternal(topic)) continue;
            var state = await reader.TryAsync($"topic {topic}", () => OfTopicAsync(call, serving, topic)).ConfigureAwait(false);
            rows.Add((topic, null, state is null ? null : new(state.Rate, state.Today.Sum(static one => one.Skipped))));
            foreach (var group in state?.Groups ?? [])
            {
                var figures = await reader
                    .TryAsync($"group {group} in {topic}", () => OfGroupAsync(call, serving, topic, group, state!.Today))
                    .ConfigureAwait(false);
                rows.Add((topic, group, figures));
            }
        }

        reader.Report();
        return new AnswerTable("there is no topic", "topic", "group", "perSecond", "today").With(rows, row => row.Figures is { } known
            ? [row.Topic, row.Group, call.IsComplete ? known.Rate : null, AtLeast.Of(known.Today, call.IsComplete)]
            : [row.Topic, row.Group, AtLeast.Unknown, AtLeast.Unknown]);
    }

    private static async Task<TopicState> OfTopicAsync(OperationCall call, List<BrokerEndpoint> serving, string topic) => new(
        await TodayAsync(call, serving, topic).ConfigureAwait(false),
        await RateAsync(call, serving, "TOPIC_PUT_NUMS", topic).ConfigureAwait(false),
        await call.Reader.Topics.GetConsumerGroupsAsync(topic, call.Token).ConfigureAwait(false));

    private static async Task<Figures> OfGroupAsync(
        OperationCall call, List<BrokerEndpoint> serving, string topic, string group, IReadOnlyList<OffsetMove> today)
    {
        var offsets = (await call.Reader.Groups.GetProgressAsync(group, topic, call.Token).ConfigureAwait(false)).Queues.ToDictionary();
        return new(
            await RateAsync(call, serving, "GROUP_GET_NUMS", $"{topic}@{group}").ConfigureAwait(false),
            today.Sum(one => (one with { To = offsets.GetValueOrDefault(one.Queue)?.ConsumerOffset ?? 0 }).Skipped));
    }

    /// <summary>Returns the range of today's messages in each queue that has some.</summary>
    private static async Task<IReadOnlyList<OffsetMove>> TodayAsync(OperationCall call, List<BrokerEndpoint> serving, string topic)
    {
        var midnight = new DateTimeOffset(DateTime.Today);
        var queues = (await call.Reader.Topics.GetStatusAsync(topic, call.Token).ConfigureAwait(false))
            .Where(one => one.Value.LastUpdateTimestamp >= midnight.ToUnixTimeMilliseconds()).ToLookup(static one => one.Key.BrokerName);
        var found = await call.FromEachAsync(serving, broker => Task.WhenAll(queues[broker.BrokerName].Select(async one =>
            new OffsetMove(one.Key, await FirstAsync(broker, one.Key).ConfigureAwait(false), one.Value.MaxOffset)))).ConfigureAwait(false);
        return [.. found.SelectMany(static one => one.Answer ?? [])];

        Task<long> FirstAsync(BrokerEndpoint broker, WireQueue queue) =>
            call.Admin.Topics.SearchOffsetAsync(broker.Address, topic, queue.QueueId, midnight, call.Token);
    }

    private static async Task<double> RateAsync(OperationCall call, List<BrokerEndpoint> serving, string counter, string key) =>
        (await call.FromEachAsync(serving, one => call.Admin.Brokers.GetStatsAsync(one.Address, counter, key, call.Token))
            .ConfigureAwait(false))
            .Sum(static one => one.Answer?.Minute.Tps ?? 0);

    private sealed record TopicState(IReadOnlyList<OffsetMove> Today, double Rate, IReadOnlyCollection<string> Groups);

    private sealed record Figures(double Rate, long Today);
}
