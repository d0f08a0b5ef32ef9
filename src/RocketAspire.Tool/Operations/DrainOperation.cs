using System.Diagnostics;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Operations;
using RocketAspire.Operations.Draining;
using RocketAspire.Platform;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Operations;

/// <summary><c>broker drain</c>: takes a broker group out of the write routes, and tells when it can go.</summary>
/// <remarks>Without <c>--wait</c>, the command ends after about three quiet times at most.</remarks>
internal static class DrainOperation
{
    /// <summary>Clients refresh their routes every 30 seconds.</summary>
    private static readonly TimeSpan UsualQuiet = TimeSpan.FromSeconds(35);

    /// <summary>Slaves of RocketMQ 4 copy the topics once a minute.</summary>
    private const int QuietTimesPerCall = 3;

    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(20);

    private static readonly Input<string> Group = Inputs.Target("group", "the broker group", InputSubject.Broker);
    private static readonly Input<bool> Copy =
        Inputs.Flag("copy", "give the remaining groups the topics and consumer groups that they lack");
    private static readonly Input<bool> Undo = Inputs.Flag("undo", "let producers send to the group again, with the earlier permissions");
    private static readonly Input<string> Abandon =
        Inputs.Many("abandon", "a topic or consumer group whose waiting messages may be lost with the group; repeat it for several");

    private static readonly Input<TimeSpan?> Wait =
        Duration("wait", "keep watching for this long until the group can go, such as 30m or 2h") with { IsLocal = true };

    private static readonly Input<TimeSpan?> Quiet =
        Duration("quiet", "for how long nothing may arrive; longer than clients keep a route, 35s by default") with { IsLocal = true };

    public static Operation Instance { get; } =
        new("broker", "drain", "Takes a broker group out of producers' routes for good, and tells when it can be removed.", PlanAsync)
        {
            Inputs = [Group, Copy, Wait, Quiet, Abandon, Undo],
        };

    private static Input<TimeSpan?> Duration(string name, string description) => new(name, description, static text =>
        Durations.TryParse(text) is { Ticks: > 0 } time ? time
        : throw new FormatException($"'{text}' is no duration; write 90s, 30m or 2h"));

    private static async Task<Proposal> PlanAsync(OperationCall call)
    {
        if (call.Get(Undo)) return await UndoAsync(call);
        var cluster = await DrainCluster.ReadAsync(call, call.Need(Group));
        var name = cluster.Source.Name;
        var plan = await DrainPlan.MakeAsync(Reporting(call), cluster, call.Get(Copy));
        if (plan.Obstacles.FirstOrDefault() is { } obstacle) throw new ToolException(ToolExit.Failed, Refusal(name, obstacle));
        if (plan.Closed.Any())
        {
            var ordered = plan.Closed.Where(static one => TopicSummary.KindOf(one) == TopicKind.Fifo).Select(static one => one.TopicName);
            call.Note($"ordered messages{(ordered.Any() ? $", as those of {Some(ordered)}," : "")} can change their order once: most "
                + "sharding keys move to another queue, where a new message can overtake an older one that still waits");
        }

        return new(
            () => Task.FromResult<IAnswer>(new AnswerFacts($"would keep producers from sending to {name}; its messages stay readable")
                .With("topics", plan.Closed.Select(static one => one.TopicName).ToList())
                .With("copiedTopics", plan.CopiedTopics.ToList()).With("copiedGroups", plan.CopiedGroups.ToList())),
            async () =>
            {
                await plan.ApplyAsync();
                return await WatchAsync(call, name);
            });
    }

    private static async Task<Proposal> UndoAsync(OperationCall call)
    {
        if (((Input[])[Copy, Wait, Quiet, Abandon]).FirstOrDefault(call.Has) is { } other)
            throw ToolException.WrongArgument($"--{other.Name} has no effect with --undo; leave it out");
        var name = call.Need(Group);
        var change = await DrainPlan.UndoAsync(Reporting(call), name);
        if ((await change.PreviewAsync()).Count > 0)
            call.Note("ordered messages can change their order once more, because most sharding keys move to another queue");
        return change.PresentBoth(
            topics => new AnswerFacts($"would let producers send to {name} again").With("topics", topics),
            topics => new AnswerFacts($"{name} is not drained; producers learn it within 30 seconds").With("topics", topics));
    }

    private static OperationCall Reporting(OperationCall call) => Pace.Reporting(call, "made", "checks and changes");

    private static string Refusal(string name, IGrouping<DrainObstacle, string> obstacle) => obstacle.Key switch
    {
        DrainObstacle.LastGroup => $"{name} is the only broker group that accepts messages; add another one first",
        DrainObstacle.MissingTopics => $"only {name} accepts messages of {Some(obstacle)}; add --copy, or put each topic on another group "
            + "with rocketmq topic create TOPIC --broker GROUP",
        DrainObstacle.ClosedTopics =>
            $"no other group accepts messages of {Some(obstacle)}; see rocketmq topic route {Shell.Word(obstacle.First())} and "
                    + "rocketmq broker list",
        DrainObstacle.OrderedRoutes => $"the name servers' value ORDER_TOPIC_CONFIG sends {Some(obstacle)} to {name} whatever its "
            + "permissions are; change it with rocketmq name-server put-value",
        _ => $"a remaining broker group lacks the consumer groups {Some(obstacle)} and creates none; add --copy, or use "
            + "rocketmq group create GROUP --broker BROKER",
    };

    private static string Some(IEnumerable<string> names) => NameList.Few([.. names], most: 5);

    private static async Task<IAnswer> WatchAsync(OperationCall call, string name)
    {
        var (quiet, wait) = (call.Get(Quiet) ?? UsualQuiet, call.Get(Wait) ?? TimeSpan.Zero);
        var pause = TimeSpan.FromTicks(Math.Clamp(quiet.Ticks / 10, ShortestPause.Ticks, LongestPause.Ticks));
        var (watch, start, shown) = (new DrainWatch(quiet), Stopwatch.GetTimestamp(), "");
        for (var round = 1; ; round++)
        {
            var began = Stopwatch.GetElapsedTime(start);
            var (count, failure) = await CountAsync(call, name);
            var all = count?.Items ?? [new(Remainder.Unknown, failure, null, null)];
            var items = all.Where(one => one.Count is null || !call.All(Abandon).Any(given => given == one.Subject || given == one.Holder))
                .ToList();
            watch.Add(count is null ? null : count with { Items = items }, began, Stopwatch.GetElapsedTime(start));
            var isOver = began >= wait && ((watch.HaveSendsCeased && items.Count > 0) || (round > 3 && began >= QuietTimesPerCall * quiet));
            if (watch.CanGo || isOver) return Answer(call, name, watch, items, [.. all.Except(items)]);
            var state = Progress(watch, quiet, items);
            if (state != shown) call.Host?.Errors.WriteLine($"rocketmq: {name}: {CellText.OneLine(shown = state)}");
            await Task.Delay(pause, call.Token);
        }
    }

    private static string Progress(DrainWatch watch, TimeSpan quiet, List<DrainItem> items) =>
        (watch.HaveSendsCeased ? "sends have ceased" : $"watching until no message has arrived for {quiet.TotalSeconds:0.#} s")
        + string.Concat(items.GroupBy(static one => one.Kind).Select(static same => $"; {Text(same.Key)}: "
            + (same.Key == Remainder.Unknown ? same.First().Subject : $"{same.Sum(static one => one.Count ?? 1)}")));

    /// <summary>Closes what has opened since the last count: a new topic, or the settings of a restarted node.</summary>
    private static async Task<(DrainCount? Count, string? Failure)> CountAsync(OperationCall call, string name)
    {
        try
        {
            var cluster = await DrainCluster.ReadAsync(call, name);
            // Someone may have undone the drain on purpose.
            if (!cluster.Source.IsDrained) return (null, $"the master of {name} is no longer drained; repeat this command");
            // Two drains that begin together each count on the other's group for a topic.
            var needsCopy = call.Get(Copy)
                && cluster.Stranded.Any(topic => cluster.Remaining.Any(one => !one.Tables.Topics.ContainsKey(topic.TopicName)));
            if (needsCopy || cluster.Writable.Any() || cluster.Source.Has(Protocol.Config.BrokerConf.AutoCreateTopicEnable.Name))
            {
                var plan = await DrainPlan.MakeAsync(Reporting(call), cluster, call.Get(Copy));
                if (plan.Obstacles.FirstOrDefault() is { } obstacle) throw new ToolException(ToolExit.Failed, Refusal(name, obstacle));
                await plan.ApplyAsync();
            }

            var counter = new DrainCounter(Pace.Reporting(call, "checked", "topics and routes"), cluster);
            return (await counter.CountAsync(), null);
        }
        catch (Exception e) when (AdminCalls.IsRefusal(e))
        {
            return (null, e.Message);
        }
    }

    private static AnswerFacts Answer(OperationCall call, string name, DrainWatch watch, List<DrainItem> items, List<DrainItem> abandoned)
    {
        var unknown = items.Find(static one => one.Kind == Remainder.Unknown);
        call.Session.ExitCode = watch.CanGo ? ToolExit.Success : unknown is null ? ToolExit.Failed : ToolExit.Unreachable;
        var headline = watch.CanGo ? $"{name} is drained: nothing arrives there, and nothing {(abandoned.Count > 0 ? "else " : "")}waits"
            : unknown is not null ? $"{name} must stay, because its state is unknown: {unknown.Subject}"
            : watch.HaveSendsCeased && items.Count > 0 ? $"{name} must stay: sends have ceased, but messages still wait there"
            : $"{name} must stay: messages still arrive there, or have only just stopped";
        var facts = new AnswerFacts(headline)
        {
            Next = watch.CanGo
                ? $"{name} can go: remove it from the AppHost, and publish with --drained {Shell.Word(name)}"
                : $"keep {name} and its consumers running, and repeat this command, or add --wait 1h",
        }.With("canGo", watch.CanGo).With("sendsHaveCeased", watch.HaveSendsCeased).With("waiting", Table(items));
        return abandoned.Count > 0 ? facts.With("abandoned", Table(abandoned)) : facts;
    }

    private static AnswerTable Table(IEnumerable<DrainItem> items) => new AnswerTable("nothing", "what", "topic", "of", "count", "remark")
        .With(items, static one =>
            [Text(one.Kind), one.Kind == Remainder.Unknown ? null : one.Subject, one.Holder, one.Count, Remark(one)]);

    private static string Text(Remainder kind) => kind switch
    {
        Remainder.DeadLetters => "dead letters",
        Remainder.GivenUp => "given up",
        _ => kind.ToString().ToLowerInvariant(),
    };

    private static string? Remark(DrainItem item) => item.Kind switch
    {
        Remainder.Unread when item.Holder is { } group =>
            $"it has no offsets, as when it broadcasts; when it is done, add --abandon {Shell.Word(group)}",
        Remainder.Unread => $"no group has offsets in it; consume it, or add --abandon {Shell.Word(item.Subject!)}",
        Remainder.Popped => "batches that the broker has not settled",
        Remainder.Delayed => "delay levels, and retries that are not due",
        Remainder.Timed => "timers; on Apache's brokers also recent pops",
        Remainder.Transactions => "open, or not yet checked by the broker",
        Remainder.GivenUp => $"transactions whose producers never answered; add --abandon {Shell.Word(item.Subject!)}",
        Remainder.DeadLetters =>
            $"rocketmq message resend --all --group {Shell.Word(item.Holder!)}, or add --abandon {Shell.Word(item.Subject!)}",
        Remainder.Arriving => "in the commit log, and not yet in a queue",
        Remainder.Writable => "this node has not learned of the drain yet",
        Remainder.Stranded => "this name server knows no other group that accepts the topic",
        Remainder.Unknown => item.Subject,
        _ => null,
    };
}
