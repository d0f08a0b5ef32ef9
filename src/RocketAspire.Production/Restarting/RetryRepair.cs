using RocketAspire.Client;
using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Operations;
using RocketAspire.Operations.Pops;
using RocketAspire.Operations.Replicas;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Running;
using RocketAspire.Production.Targets;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Production.Restarting;

/// <summary>
/// Finds the times at which Apache's masters may have refused writes, and repeats their <see cref="DroppedRetries"/>. Such an outage
/// ends with a node's start or an election, and the brokers remember both.
/// </summary>
/// <remarks>
/// Nothing can pause the retries before a crash, so restart, recover and the drill end with this repair. Each of them fails
/// when it does. The revive log has a record for each acknowledgement, so it reads only the parts from two minutes before an outage
/// on. A node tells only its last start, so it misses older outages without an election, and a cut network that has healed over two minutes
/// ago. Without the message index, and on 5.5.0 without the offsets repair, it only warns.
/// </remarks>
/// <param name="before">The nodes at the beginning of the command, whose restarts replace their start times.</param>
internal sealed class RetryRepair(
    Deployment deployment, RunningCluster cluster, IReadOnlyList<RunningNode> before, Action<string> say, CancellationToken token)
{
    private const int RecordsPerReport = 100_000;
    private const string TimerRetries = "timerEnableRetryUntilSuccess";

    private long _read;

    public static bool Concerns(IGrouping<string, RunningNode> group) => group.Any(RefusesWithoutReplicas) && group.Any(DropsRefused);

    /// <returns>One line for each group whose retries may still be missing, with the next step.</returns>
    public async Task<List<string>> RunAsync()
    {
        List<string> problems = [];
        foreach (var group in cluster.Groups.Where(Concerns))
        {
            var why = await FailureText.WhyFailedAsync(() => RepairAsync(group));
            if (why is null) continue;
            problems.Add($"{group.Key} may have dropped retries of popped messages, which are not back yet: {why}; "
                + $"run {deployment.Command("restart")}");
        }

        return problems;
    }

    /// <summary>Any other master stores a write, and only then waits for its slave.</summary>
    private static bool RefusesWithoutReplicas(RunningNode broker) =>
        broker.Node.Broker!.HasElectedMaster || broker.Settings.GetValueOrDefault("enableSlaveActingMaster") == "true";

    /// <summary>Whether it has Apache's scan for due retries, which drops those that the store refuses.</summary>
    private static bool DropsRefused(RunningNode broker) =>
        broker.Settings.ContainsKey(RetryPause.Key) && !broker.Runtime.DeclaresCapabilities;

    private async Task RepairAsync(IGrouping<string, RunningNode> group)
    {
        var leader = cluster.LeaderOf(group.Key) ?? throw new ToolException(ToolExit.Unreachable, "it has no master");
        var offsets = await new BrokerQueries(cluster.Connection, token).OffsetsAsync(leader.Address);
        var log = PopTopics.ReviveLog(leader.Node.Broker!.Settings.Get(BrokerConf.BrokerClusterName));
        var queues = offsets.Where(one => one.Key.Group == PopTopics.ReviveGroup && one.Key.Topic == log && one.Value >= 0).ToList();
        if (queues.Count == 0) return;
        var obstacle = await WhyNotSearchableAsync(leader);
        if (obstacle is not null)
        {
            Warn(group.Key, "can't look for them, because " + obstacle);
            return;
        }

        // The timer brings each record to the revive log, and by default gives up on one that is refused.
        var nodes = group.Concat(before).Where(one => one.Node.Group == group.Key && one.Failure is null).ToList();
        if (nodes.Exists(static one => one.Settings.GetValueOrDefault(TimerRetries) != "true"))
            Warn(group.Key, $"finds only some of them without {TimerRetries}=true");

        say($"looking for retries of popped messages that {group.Key} has dropped");
        var outages = await OutagesAsync(nodes, leader);
        var call = cluster.Context(token) with { Advance = Advance };
        var readers = queues.Select(one => new ReviveQueue(call, leader.Address, (log, one.Key.Queue), settled: one.Value));
        var ofQueues = await Task.WhenAll(readers.Select(reader => reader.UnacknowledgedAsync(outages)));
        var due = ofQueues.SelectMany(static deliveries => deliveries);
        var counts = await new DroppedRetries(call, new("", group.Key, 0, leader.Address)).RepeatAsync(due);
        foreach (var (consumers, count) in counts)
            say($"{consumers} gets {DoctorChecks.Count(count, "popped message")} again, whose retry {group.Key} had dropped");
    }

    private void Warn(string group, string gap) =>
        say($"warning: {group} drops the retries of pops while it refuses writes, and this command {gap}; after such an outage, run "
            + "rocketmq offset reset GROUP TOPIC --to TIME for each group that pops, with a time before its oldest open message");

    private async Task<string?> WhyNotSearchableAsync(RunningNode leader)
    {
        if (leader.Settings.GetValueOrDefault("messageIndexEnable") == "false") return "messageIndexEnable is off";
        var release = await BrokerRelease.ExactAsync(cluster.Connection, leader.Address, token);
        var lacksRepair = release is { } known && ReleaseDefects.OffsetsNotCopied.Affects(known) && !leader.Replica.IsRepaired;
        return lacksRepair ? "a pull would stop the copying of offsets without --offsets-repair" : null;
    }

    private async Task<List<DateTimeOffset>> OutagesAsync(List<RunningNode> nodes, RunningNode leader)
    {
        var starts = nodes.Select(static one => one.Runtime.StartedAt).OfType<DateTimeOffset>().Distinct();
        List<DateTimeOffset> moments = [cluster.Connection.Options.Time.GetUtcNow(), .. starts];
        if (!leader.Node.Broker!.IsControlled) return moments;

        var admin = cluster.Admin;
        long fileSize = leader.Node.Broker.Settings.Get(BrokerConf.MappedFileSizeCommitLog);
        var elections = await admin.Brokers.GetEpochsAsync(leader.Address, token);
        foreach (var start in elections.Epochs.Select(static epoch => epoch.StartOffset).Where(static start => start > 0).Distinct())
        {
            var first = await FirstRecordAsync(leader, start);
            // A record that doesn't fit into its file begins the next one.
            first ??= await FirstRecordAsync(leader, ((start / fileSize) + 1) * fileSize);
            if (first is not null) moments.Add(DateTimeOffset.FromUnixTimeMilliseconds(first.StoreTimestamp));
        }

        return moments;
    }

    private async Task<MessageRecord?> FirstRecordAsync(RunningNode leader, long offset)
    {
        try
        {
            return await cluster.Admin.Messages.GetAtAsync(leader.Address, offset, token);
        }
        catch (RocketMQResponseException e) when (e.Code == ResponseCode.Success)
        {
            // Apache answers with the filler at a file's end, which is no record.
            return null;
        }
    }

    private void Advance()
    {
        var read = Interlocked.Increment(ref _read);
        if (read % RecordsPerReport == 0) say($"read {read} records of pops");
    }
}
