using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations.Lag;

/// <summary>Finds the state of a consumer group, and the most likely reason for its backlog.</summary>
public static class LagCause
{
    /// <summary>For this time a dead letter counts as trouble.</summary>
    private static readonly TimeSpan NewDeadLetter = TimeSpan.FromMinutes(10);

    /// <returns>The cause that explains the others comes first, so that its advice helps at once.</returns>
    public static LagFinding Of(GroupLag lag)
    {
        var found = OfMembers(lag) ?? OfOffsets(lag) ?? OfBacklog(lag);
        if (found.State is LagState.Slow or LagState.CatchingUp or LagState.Healthy && HasSpareClients(lag))
            found = found with { Advice = "the group has more clients than queues, so some clients get nothing; add queues to use them" };
        if (found.IsTrouble) return found;
        if (lag.DeadLetters is { Count: > 0 } letters && lag.At - letters.Last < NewDeadLetter)
        {
            return new(
                LagState.Failing,
                "messages have become dead letters in the last ten minutes",
                Advice: "see the exceptions in the log of the application");
        }
        return lag.Missing.Count == 0
            ? OfOrder(lag) ?? found
            : new(LagState.Unclear, "the figures lack these brokers, which have no master that answers:", string.Join(", ", lag.Missing));
    }

    private static LagFinding? OfMembers(GroupLag lag) => lag switch
    {
        { DuplicateIds: [var id, ..] } => new(
            LagState.Losing,
            "several clients use the same id, so they share queues and skip others:",
            id,
            "give each process its own InstanceName"),
        { Differences: [var difference, ..] } => new(
            LagState.Losing,
            "the group's clients subscribe to different messages, so no client receives some of them:",
            difference.Topic,
            "give all clients of the group the same subscriptions, or use several groups"),
        _ => null,
    };

    private static LagFinding? OfOrder(GroupLag lag) => lag.UnorderedClients.Count == 0 ? null : new(
        LagState.Unordered,
        "the group is declared as ordered, but these clients don't consume in order:",
        FirstOf(lag.UnorderedClients),
        "stop all of them, and then start them with Orderly, or in Java with a MessageListenerOrderly");

    private static LagFinding? OfOffsets(GroupLag lag) =>
        lag.IsBroadcast || lag.Queues.Where(static queue => queue.IsBeyondEnd).ToList() is not [_, ..] beyond ? null : new(
            LagState.Losing,
            "the group's offset is beyond the end of these queues, so it skips new messages:",
            NamesOf(beyond),
            "the broker has lost its log, or the topic was created again; reset the group's offsets to the earliest message");

    /// <summary>Clients that pull divide the queues of each topic among them. Clients that pop hold no queues, and share all.</summary>
    private static bool HasSpareClients(GroupLag lag)
    {
        var topics = lag.Queues.Where(static queue => !PopTopics.IsRetry(queue.Queue.Topic)).CountBy(static queue => queue.Queue.Topic);
        return lag.Missing.Count == 0 && lag.Members.Any(static member => member.Info is { Queues.Count: > 0 })
            && topics.Max(static topic => (int?)topic.Value) < lag.Clients?.Connections.Count;
    }

    private static LagFinding OfBacklog(GroupLag lag)
    {
        var hasClients = lag.Clients is { Connections.Count: > 0 };
        if (lag.Settings.Any(static group => !group.ConsumeEnable) && (lag.Backlog > 0 || hasClients))
            return new(LagState.Stopped, "the group's settings forbid it to consume", Advice: "allow it in the group's settings");
        if (lag.Clients is null) return new(LagState.Unclear, "the group's clients are not known yet");
        if (lag.IsBroadcast)
            return new(LagState.Unclear, "each client of the group receives all messages, and brokers don't know how far it is");
        if (lag.Backlog is null) return new(LagState.Idle, "the group has not consumed anything yet");
        // Brokers don't list the clients that pop through Apache's proxy, but the offsets show that they work.
        var isAlive = hasClients || lag.ConsumeRate > 0;
        if (lag.Backlog == 0)
        {
            // A message that fails leaves the backlog too, and waits elsewhere for its retry.
            LagFinding quiet = isAlive
                ? new(LagState.Healthy, "the group has consumed all messages")
                : new(LagState.Idle, "no client is connected, and no message waits");
            const string CutAdvice = "not all delayed messages were counted, so retries may wait; rocketmq group why counts more";
            if (lag.IsRetryCountCut) quiet = quiet with { Advice = CutAdvice };
            return OfHandlers(lag) ?? OfRetries(lag) ?? quiet;
        }
        return isAlive ? OfMissingMasters(lag) ?? OfQueues(lag) ?? OfHandlers(lag) ?? OfRates(lag) : OfAbsence(lag);
    }

    private static LagFinding OfAbsence(GroupLag lag)
    {
        const string Start = "start the group's application, and check that it uses this group's name";
        var topics = lag.Queues.Where(static queue => queue.Backlog > 0).Select(static queue => queue.Queue.Topic).Distinct();
        return lag.HasOffsets
            ? new(LagState.Stopped, "no client of the group is connected", Advice: Start)
            : new(LagState.Stopped, "the group has never run, and its topics have messages:", string.Join(", ", topics), Start);
    }

    /// <summary>A slave reports the backlog of such queues. Other groups read it from the slave.</summary>
    private static LagFinding? OfMissingMasters(GroupLag lag)
    {
        var waiting = lag.Queues.Where(queue => queue.Backlog > 0 && lag.Missing.Contains(queue.Queue.BrokerName)).ToList();
        return !IsOrdered(lag) || waiting.Count == 0 ? null : new(
            LagState.Stopped,
            "the group consumes in order, so it waits for the master of these queues:",
            NamesOf(waiting),
            "start the master if it still has its store, or else run rocketmq recover; ordered consumers lock their queues only there");
    }

    private static LagFinding? OfQueues(GroupLag lag)
    {
        if (lag.Queues.Where(static queue => queue.Lost > 0).ToList() is [var lost, ..] all)
        {
            return new(
                LagState.Losing,
                "brokers deleted messages before the group consumed them:",
                $"{lost.Queue.Topic} {Figures.Count(all.Sum(static queue => queue.Lost))}",
                "keep messages for longer (fileReservedTime), or consume faster"
            );
        }
        var orphans = UnheldQueues(lag).FindAll(queue => queue.Delay(lag.At) > QueueLag.ShortDelay);
        if (OfLocks(lag, orphans, LagState.Stopped) is { } locked) return locked;
        // Consumers that pop messages hold no queues.
        if (lag.Members.All(static member => member.Info is not { Queues.Count: > 0 })) return null;
        return orphans.Count == 0
            ? null
            : new(
                LagState.Stopped,
                "no client holds these queues:",
                NamesOf(orphans),
                "wait 30 seconds if clients just started or stopped; else check that one subscribes to the topic and reaches the broker"
            );
    }

    /// <summary>A client without a report may hold any queue.</summary>
    private static List<QueueLag> UnheldQueues(GroupLag lag) =>
        lag.Members.Count(static member => member.Info is not null) < lag.Clients!.Connections.Count
            ? []
            : [.. lag.Queues.Where(static queue => queue.Holders.Count == 0 && queue.Backlog > 0)];

    /// <summary>A client doesn't report a queue whose lock it waits for, and brokers don't tell who has a lock.</summary>
    private static LagFinding? OfLocks(GroupLag lag, List<QueueLag> unheld, LagState state)
    {
        var locked = unheld.FindAll(queue => lag.Members.Any(member => member.NeedsLocks(queue.Queue.Topic)));
        return locked.Count == 0 ? null : new(
            state,
            "the group consumes in order, and no client has the lock of these queues:",
            NamesOf(locked),
            "wait 90 seconds, because brokers keep the locks of a killed client for a minute; then check the log of the clients");
    }

    private static LagFinding? OfHandlers(GroupLag lag)
    {
        var stuck = lag.Queues.Count == 0 ? null : lag.Queues.MaxBy(queue => queue.Stuck(lag.At));
        if (stuck?.Stuck(lag.At) is { } since)
        {
            return new(
                LagState.Stuck,
                "a client has been working on the same messages for a long time:",
                $"{stuck.Held!.ClientId}, {NameOf(stuck.Queue)}, {Figures.Span(since)}",
                "its handler probably waits for a database, a lock or another service; give such calls a time limit"
            );
        }
        const string Advice = "see the exceptions in the log of the application";
        if (lag.Queues.FirstOrDefault(queue => queue.IsRetried(lag.At)) is { } retried)
        {
            var place = $"{retried.Held!.ClientId}, {NameOf(retried.Queue)}";
            return new(LagState.Failing, "a message fails again and again, and holds up its queue:", place, Advice);
        }

        var (failed, done) = (StatusOf(lag).Sum(static one => one.ConsumeFailedTPS), StatusOf(lag).Sum(static one => one.ConsumeOKTPS));
        return failed > done
            ? new(
                LagState.Failing,
                "in the last minutes, most calls of the group's handlers failed:",
                $"{Figures.Rate(100 * failed / (failed + done))} %",
                Advice)
            : null;
    }

    /// <summary>Java's clients report only the last minute, in which a group that waits for its retries may have done nothing.</summary>
    private static LagFinding? OfRetries(GroupLag lag)
    {
        var succeeds = StatusOf(lag).Any(static one => one.ConsumeOKTPS > 0);
        if (lag.WaitingRetries > 0)
        {
            const string Advice = "see the exceptions in the log of the application";
            var count = (lag.MayHaveMoreRetries ? "≥ " : "") + Figures.Count(lag.WaitingRetries);
            return succeeds
                ? new(LagState.Healthy, "the group keeps up, but some messages have failed and wait for a retry:", count, Advice)
                : new(LagState.Failing, "messages have failed and wait for a retry:", count, Advice);
        }

        if (!succeeds && lag.MayHaveMoreRetries)
            return new(LagState.Unclear, "the group has no backlog, but not all messages that wait for a retry could be counted");
        return !succeeds && lag.MayHavePops && StatusOf(lag).Any()
            ? new(LagState.Unclear, "the group has popped messages, and its clients report no success")
            : null;
    }

    private static LagFinding OfRates(GroupLag lag)
    {
        // A short wait for a lock is part of each handover, so it is no trouble yet.
        if (OfLocks(lag, UnheldQueues(lag), LagState.Unclear) is { } locked) return locked;
        if (lag.Delay < QueueLag.ShortDelay) return new(LagState.Healthy, "the group consumes messages soon after they arrive");
        // One report can't tell a handler that hangs from a slow one, and the advice for them differs.
        if (lag.HasOneReport || lag is not { ArrivalRate: { } arriving, ConsumeRate: { } consumed, Delay: not null })
            return new(LagState.Unclear, "the group is consuming; its speed is being measured");
        if (consumed > 0 && lag.Queues.Where(static queue => queue.IsUnfetched).ToList() is [var first, ..] unfetched)
        {
            return new(
                LagState.Stopped,
                "a client holds these queues and fetches nothing from them:",
                $"{first.HeldEmpty!.ClientId}, {NamesOf(unfetched.FindAll(one => one.HeldEmpty!.ClientId == first.HeldEmpty.ClientId))}",
                "check its log, and restart it unless it has paused these queues");
        }

        if (consumed > arriving)
        {
            var left = Math.Min(lag.Backlog.GetValueOrDefault() / (consumed - arriving), TimeSpan.FromDays(365).TotalSeconds);
            return new(LagState.CatchingUp, "the group is catching up and needs about", Figures.Span(TimeSpan.FromSeconds(left)));
        }

        if (consumed == 0)
        {
            const string Popped =
                "an ordered message that a killed client has popped locks its queue until its invisible time ends; else check their log";
            const string Pulled = "check their log; a handler may hang, they may be paused, or the account may lack the permission SUB";
            var popsInOrder = IsOrdered(lag) && lag.Clients!.ConsumeType == "CONSUME_POP";
            return new(
                LagState.Stopped,
                "the group's clients are connected and consume nothing",
                Advice: popsInOrder ? Popped : Pulled);
        }
        var slowest = StatusOf(lag).Select(static one => one.ConsumeRT).DefaultIfEmpty().Max();
        var rates = $"{Figures.Rate(arriving)} / s > {Figures.Rate(consumed)} / s";
        return new(
            LagState.Slow,
            "messages arrive faster than the group consumes them:",
            slowest > 0 ? $"{rates}, {Figures.Rate(slowest)} ms" : rates,
            "make the handler faster, or add threads or clients; more clients than queues don't help"
        );
    }

    private static bool IsOrdered(GroupLag lag) => lag.Settings.Any(static group => group.ConsumeMessageOrderly)
        || lag.Members.Any(static member => member.Info?.Properties.GetValueOrDefault("PROP_CONSUMEORDERLY") == "true");

    private static IEnumerable<ConsumeStatus> StatusOf(GroupLag lag) => lag.Members.SelectMany(static one => one.Info?.Status.Values ?? []);

    private static string NamesOf(List<QueueLag> queues) => FirstOf(queues.ConvertAll(static queue => NameOf(queue.Queue)));

    private static string FirstOf(IReadOnlyList<string> names) =>
        string.Join(", ", names.Take(4)) + (names.Count > 4 ? $" +{names.Count - 4}" : "");

    private static string NameOf(MessageQueue queue) =>
        string.Create(CultureInfo.InvariantCulture, $"{queue.Topic} {queue.BrokerName}:{queue.QueueId}");
}
