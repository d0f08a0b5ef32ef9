using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Operations.Lag;
using RocketAspire.Protocol.Messages;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Operations;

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

    /// <summary>Finds a group, and opens a reader that has already met the silent brokers, so that they cost one timeout.</summary>
    public static async Task<(GroupSummary Group, FigureReader Figures, IReadOnlyList<BrokerEndpoint> Brokers)> FindAsync(
        OperationCall call, string name)
    {
        var brokers = await call.Admin.Brokers.ListAsync(call.Token);
        var figures = new FigureReader(call, brokers);
        var finding = Lookup.GroupAsync(call, name);
        await Task.WhenAll(finding, figures.LoadTopicsAsync());
        return (await finding, figures, brokers);
    }

    private static async Task<IAnswer> WhyAsync(OperationCall call)
    {
        var (group, figures, brokers) = await FindAsync(call, call.Need(Group));
        var reader = new LagReader(group.Name, TimeProvider.System) { IsDetailed = true, MembersInterval = TimeSpan.Zero };
        var source = await ReadAsync();
        if (reader.Explain(source).Backlog > 0)
        {
            await Task.Delay(TimeSpan.FromSeconds(call.Get(Watch) ?? WatchSeconds), call.Token);
            source = await ReadAsync();
        }

        var lag = reader.Explain(source);
        if (lag.Backlog == 0) lag = await WithRetriesAsync(call, group.Name, lag, source);
        // The session also knows broker groups of which no node is registered.
        var others = call.Session.Gaps.Where(gap => !source.Missing.Contains(gap.Group)).Select(static gap => gap.Subject);
        return Present(group.Name, lag with { Missing = [.. source.Missing, .. others] }, call.IsComplete);

        async Task<LagSource> ReadAsync()
        {
            var (rows, reading) = (new RowReader(call), figures.ProgressAsync(group.Name));
            reader.Observe(await rows.TakeAsync(reading));
            var gaps = (await reading).Gaps;
            var masters = brokers.Where(one => one.IsMaster && !gaps.ContainsKey(one.BrokerName)).DistinctBy(static one => one.BrokerName)
                .ToDictionary(static one => one.BrokerName, static one => one.Address, StringComparer.Ordinal);
            // An account may be refused the statistics of a topic that doesn't exist.
            var topic = TopicNames.Dlq(group.Name);
            var holders = (await call.Reader.GetRouteAsync(topic, call.Token))?.BrokerDatas ?? [];
            bool IsAsked(string broker) => masters.ContainsKey(broker) && holders.Any(one => one.BrokerName == broker);
            var letters = await rows.TakeAsync(figures.QueuesAsync(topic, IsAsked));
            List<string> missing = [.. brokers.Select(static one => one.BrokerName).Except(masters.Keys)];
            var read = new LagSource(masters, missing, [.. group.Configs.Values], DeadLetterStock.Of(letters)) { Uneven = figures.Uneven };
            await reader.AskAsync(call, read);
            foreach (var (broker, reason) in reader.Gaps) call.Session.AddGap(broker, reason);
            return read;
        }
    }

    private static async Task<GroupLag> WithRetriesAsync(OperationCall call, string group, GroupLag lag, LagSource source)
    {
        // The full count would wait for a silent broker again.
        var counting = call.IsComplete ? WaitingCounts.ReadAsync(call) : WaitingCounts.ReadSomeDelayedAsync(call, source.Masters.Values);
        var waiting = await counting;
        if (!waiting.IsComplete) call.Note("not all delayed messages could be counted, so more retries of the group may wait");
        return lag with
        {
            WaitingRetries = waiting.Of(TopicNames.Retry(group)),
            MayHaveMoreRetries = !waiting.HasAllLevels || !call.IsComplete,
            MayHavePops = waiting.HasPops(group),
        };
    }

    private static AnswerFacts Present(string group, GroupLag lag, bool isComplete)
    {
        // Without a broker a figure is a lower limit, and 0 tells nothing.
        long? Known(long? figure) => figure == 0 && lag.Missing.Count > 0 ? null : figure;
        var cause = LagCause.Of(lag);
        var behind = lag.Queues.Where(static queue => queue.Backlog > 0)
            .OrderByDescending(queue => queue.Stuck(lag.At)).ThenByDescending(static queue => queue.Backlog).ToList();
        var none = isComplete ? "none has a backlog" : "none of the brokers that answered has a backlog";
        var queues = new AnswerTable(none, "topic", "broker", "queue", "backlog", "delaySeconds", "client", "stuck").With(
            behind.Take(MaxQueues),
            one => [
                one.Queue.Topic, one.Queue.BrokerName, one.Queue.QueueId, one.Backlog, Seconds(one.Delay(lag.At)),
                one.Holders.FirstOrDefault(), one.Stuck(lag.At) is not null]);
        var facts = new AnswerFacts($"{cause.Text} {cause.Subject}".TrimEnd())
            .With("group", group)
            .With("state", char.ToLowerInvariant(cause.State.ToString()[0]) + cause.State.ToString()[1..])
            .With("inTrouble", cause.IsTrouble || lag.Missing.Count > 0)
            .With("advice", cause.Advice)
            .With("clients", Known(lag.Clients?.Connections.Count))
            .With("backlog", lag.Backlog is { } backlog ? AtLeast.Of(backlog, isComplete) : null)
            .With("delaySeconds", Known(Seconds(lag.Delay)))
            .With("arrivingPerSecond", lag.ArrivalRate)
            .With("consumedPerSecond", lag.ConsumeRate)
            .With("deadLetters", Known(lag.DeadLetters?.Count))
            .With("queuesWithBacklog", behind.Count)
            .With("queues", queues);
        if (lag.Missing.Count > 0) facts.With("missingBrokers", lag.Missing);
        if (lag.UnorderedClients.Count > 0) facts.With("unorderedClients", lag.UnorderedClients);
        if (lag.Lite is { } lite)
        {
            var table = new AnswerTable(none, "liteTopic", "backlog");
            facts.With("liteTopics", table.With(lite.Longest, static one => [one.Key, one.Value]));
        }
        var threads = lag.Members.SelectMany(static member => member.Handlers.Select(thread => (member.ClientId, Thread: thread))).ToList();
        return threads.Count == 0 ? facts : facts.With("threads", new AnswerTable("none", "client", "thread", "state", "stack").With(
            threads, static one => [one.ClientId, one.Thread.Name, one.Thread.State, one.Thread.Frames.Take(8).ToList()]));
    }

    private static long? Seconds(TimeSpan? span) => (long?)span?.TotalSeconds;
}
