using System.Collections.Concurrent;
using RocketAspire.Operations;
using RocketAspire.Operations.Lag;
using RocketAspire.Protocol.Messages;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Operations;

/// <summary>Why a consumer group lags.</summary>
internal static class LagOperations
{
    /// <summary>Clients commit their offsets every five seconds, so this time covers two commits.</summary>
    private const int WatchSeconds = 10;
    private const int MaxQueues = 20;

    private static readonly Input<string> Group = Inputs.Target("group", "the consumer group", InputSubject.Group);
    private static readonly Input<long?> Watch =
        Inputs.Number("watch", "for how many seconds a group with a backlog is watched; 10 by default", min: 5, max: 300);

    public static IReadOnlyList<Operation> Operations { get; } =
    [
        new("group", "why", "Tells a group's state and the likely cause of its backlog, such as a handler that hangs.", WhyAsync)
        {
            Inputs = [Group, Watch],
        },
    ];

    private static async Task<IAnswer> WhyAsync(OperationCall call)
    {
        var group = await Lookup.GroupAsync(call, call.Need(Group)).ConfigureAwait(false);
        var reader = new LagReader(group.Name, TimeProvider.System) { IsDetailed = true, MembersInterval = TimeSpan.Zero };
        var lag = await ReadAsync(call, group, reader).ConfigureAwait(false);
        if (lag.Backlog > 0)
        {
            await Task.Delay(TimeSpan.FromSeconds(call.Get(Watch) ?? WatchSeconds), call.Token).ConfigureAwait(false);
            lag = await ReadAsync(call, group, reader).ConfigureAwait(false);
        }

        if (lag.Backlog == 0)
        {
            var waiting = await WaitingCounts.ReadAsync(call).ConfigureAwait(false);
            lag = lag with { WaitingRetries = waiting.Of(TopicNames.Retry(group.Name)), MayHavePops = waiting.HasPops(group.Name) };
        }

        return Present(group.Name, lag, call.IsComplete);
    }

    private static async Task<GroupLag> ReadAsync(OperationCall call, Client.GroupSummary group, LagReader reader)
    {
        var silent = new ConcurrentDictionary<string, Exception>(StringComparer.Ordinal);
        var admin = call.Admin.WithGaps((broker, reason) => silent[broker.BrokerName] = reason);
        var progress = await admin.Groups.GetProgressAsync(group.Name, null, call.Token).ConfigureAwait(false);
        var letters = await call.Reader.Topics.GetStatusAsync(TopicNames.Dlq(group.Name), call.Token).ConfigureAwait(false);
        var brokers = await call.Admin.Brokers.ListAsync(call.Token).ConfigureAwait(false);
        var masters = brokers.Where(one => one.IsMaster && !silent.ContainsKey(one.BrokerName))
            .ToDictionary(static one => one.BrokerName, static one => one.Address, StringComparer.Ordinal);
        List<string> missing = [.. brokers.Select(static one => one.BrokerName).Except(masters.Keys)];
        foreach (var name in missing)
            call.Session.AddGap(name, silent.GetValueOrDefault(name) ?? new Client.RocketMQBrokerNotFoundException(name));
        var source = new LagSource(masters, missing, [.. group.Configs.Values], DeadLetterStock.Of(letters));
        reader.Observe(progress.Queues);
        await reader.AskAsync(call, source).ConfigureAwait(false);
        return reader.Explain(source);
    }

    private static AnswerFacts Present(string group, GroupLag lag, bool isComplete)
    {
        // Without a broker a figure is a lower limit, and 0 tells nothing.
        long? Known(long? figure) => figure == 0 && lag.Missing.Count > 0 ? null : figure;
        var cause = LagCause.Of(lag);
        var behind = lag.Queues.Where(static queue => queue.Backlog > 0)
            .OrderByDescending(queue => queue.Stuck(lag.At)).ThenByDescending(static queue => queue.Backlog).ToList();
        var queues = new AnswerTable("none has a backlog", "topic", "broker", "queue", "backlog", "delaySeconds", "client", "stuck").With(
            behind.Take(MaxQueues),
            one => [
                one.Queue.Topic, one.Queue.BrokerName, one.Queue.QueueId, one.Backlog, Seconds(one.Delay(lag.At)),
                one.Holders.FirstOrDefault(), one.Stuck(lag.At) is not null]);
        var facts = new AnswerFacts($"{cause.Text} {cause.Subject}".TrimEnd())
            .With("group", group)
            .With("state", char.ToLowerInvariant(cause.State.ToString()[0]) + cause.State.ToString()[1..])
            .With("inTrouble", cause.IsTrouble)
            .With("advice", cause.Advice)
            .With("clients", lag.Clients?.Connections.Count)
            .With("backlog", lag.Backlog is { } backlog ? AtLeast.Of(backlog, isComplete) : null)
            .With("delaySeconds", Known(Seconds(lag.Delay)))
            .With("arrivingPerSecond", lag.ArrivalRate)
            .With("consumedPerSecond", lag.ConsumeRate)
            .With("deadLetters", Known(lag.DeadLetters?.Count))
            .With("queuesWithBacklog", behind.Count)
            .With("queues", queues);
        if (lag.Missing.Count > 0) facts.With("missingBrokers", lag.Missing);
        if (lag.Lite is { } lite)
        {
            var table = new AnswerTable("none has a backlog", "liteTopic", "backlog");
            facts.With("liteTopics", table.With(lite.Longest, static one => [one.Key, one.Value]));
        }
        var threads = lag.Members.SelectMany(static member => member.Handlers.Select(thread => (member.ClientId, Thread: thread))).ToList();
        return threads.Count == 0 ? facts : facts.With("threads", new AnswerTable("none", "client", "thread", "state", "stack").With(
            threads, static one => [one.ClientId, one.Thread.Name, one.Thread.State, one.Thread.Frames.Take(8).ToList()]));
    }

    private static long? Seconds(TimeSpan? span) => (long?)span?.TotalSeconds;
}
