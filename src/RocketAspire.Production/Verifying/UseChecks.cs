using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Operations;
using RocketAspire.Operations.Replicas;
using RocketAspire.Platform;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Running;
using RocketAspire.Production.Targets;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Production.Verifying;

/// <summary>Whether applications can use a cluster: it has what is declared, each group passes a message on, and its proxies run.</summary>
internal sealed class UseChecks(RunningCluster cluster, Deployment deployment, DeclarationComparer compare, CancellationToken token)
{
    /// <summary>Each broker has this group, also one that creates no groups.</summary>
    private const string Group = "TOOLS_CONSUMER";

    private static readonly TimeSpan DeliveryLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(100);

    private readonly OperationContext _call = cluster.Context(token);

    public async Task<IEnumerable<DoctorFinding>> RunAsync() => (await Task.WhenAll(
    [
        TryAsync("declarations", "the declarations", DeclarationsAsync),
        .. cluster.Groups.Select(group => TryAsync("message", group.Key, () => MessageAsync(group))),
        .. deployment.Record.Proxies.Select(proxy => TryAsync("proxy", proxy, async () =>
            await deployment.WhyNoProxyAsync(proxy, token) is { } why
                ? DoctorFinding.Fail("proxy", $"{proxy} doesn't answer: {why}", "start it, or look at its log")
                : DoctorFinding.Ok("proxy", $"{proxy} runs and answers"))),
    ])).OfType<DoctorFinding>();

    /// <summary>What can't be checked has failed.</summary>
    private static async Task<DoctorFinding?> TryAsync(string check, string subject, Func<Task<DoctorFinding?>> run)
    {
        try
        {
            return await run();
        }
        catch (Exception e) when (FailureText.Of(e) is { } failure)
        {
            return DoctorFinding.Fail(check, $"{subject}: {failure.Message}", "");
        }
    }

    private async Task<DoctorFinding?> DeclarationsAsync()
    {
        var path = Path.Combine(deployment.Folder.Path, Publication.TopicsName);
        if (!File.Exists(path)) return null;
        // Other clusters may share the name servers.
        var name = cluster.Nodes.Select(static one => one.Settings?.GetValueOrDefault("brokerClusterName")).OfType<string>()
            .FirstOrDefault();
        var groups = deployment.Record.Active.Select(static node => node.Group).OfType<string>().Select(group => new ExpectedGroup(group));
        var admin = new RocketMQAdmin(_call.Connection, new() { Cluster = name, Expected = () => groups });
        var file = TopicsFile.Read(path, Publication.TopicsName);
        // ACL 1.0 has its accounts in a file, which is a part of a node's revision.
        var hasUsers = deployment.Record.Active.Any(static node => node.Broker?.HasUsers == true);
        var missing = await compare(_call with { Admin = admin, Reader = admin }, path, hasUsers ? file : file with { Accounts = null });
        if (hasUsers) missing.AddRange(await OutdatedAccessAsync(file.Accounts ?? []));
        return missing.Count > 0
            ? DoctorFinding.Fail("declarations", $"missing or different: {string.Join(", ", missing)}",
                $"run the set-up; rocketmq diff {Shell.Word(path)} has the details")
            : DoctorFinding.Ok("declarations", $"each master has what {Publication.TopicsName} declares");
    }

    private async Task<IEnumerable<string>> OutdatedAccessAsync(IReadOnlyList<ListedAccount> declared)
    {
        if (declared.Count == 0) return [];
        var brokers = cluster.Nodes.Where(static one => one is { Failure: null, Node.IsNameServer: false });
        var ofBrokers = await Task.WhenAll(brokers.Select(broker => BrokerUser.ListAsync(_call, broker.Address)));
        return ofBrokers.SelectMany(users => UserChecks.Outdated(declared, deployment.Folder.Secrets, users)).Distinct();
    }

    private async Task<DoctorFinding?> MessageAsync(IGrouping<string, RunningNode> group)
    {
        if (cluster.LeaderOf(group.Key) is not { } leader)
            return DoctorFinding.Fail("message", $"{group.Key} has no master that takes one", "");
        var topics = await MasterTables.TopicsAsync(_call, leader.Address);
        var (sent, body) = await TestMessage.SendAsync(_call, group.Key, leader.Address, topics);
        if (!sent.IsAcknowledged)
            return DoctorFinding.Fail("message", $"{leader.Name} didn't acknowledge it: {sent.Status}", "start its copies");
        // On a release with this defect, one pull stops the copying of offsets until the leader restarts.
        var release = await BrokerRelease.ExactAsync(_call.Connection, leader.Address, token);
        var reading = release is { } known && ReleaseDefects.OffsetsNotCopied.Affects(known)
            ? WhyNotFoundAsync(leader, sent, body)
            : WhyNotPulledAsync(leader, sent, body);
        if (await reading is { } why)
            return DoctorFinding.Fail("message", $"{leader.Name} acknowledged it, but doesn't deliver it ({why})", "look at its log");

        if (topics.Values.Where(DrainMark.IsClosedForRestart).Select(static one => one.TopicName).ToList() is [_, ..] closed)
        {
            return DoctorFinding.Fail("message",
                $"a restart has closed {DoctorChecks.Count(closed.Count, "topic")}{DoctorChecks.Examples(closed)} on {group.Key}",
                "unless it still runs, run rocketmq restart again, which reopens them");
        }

        foreach (var node in group)
        {
            if (RetryPause.Find(node.Address, node.Settings.GetValueOrDefault) is { } pause)
                return DoctorFinding.Fail("message", $"{node.Name} {pause.Effect}", "unless a handover still runs, run rocketmq restart");
        }

        if (DrainMark.IsOn(topics))
        {
            return DoctorFinding.Warn("message", $"{group.Key} passes a message on, and is being drained",
                $"see rocketmq broker drain {Shell.Word(group.Key)}");
        }

        foreach (var nameServer in cluster.NameServers)
        {
            if (await BrokerOps.IsWritableAsync(_call, new("", group.Key, 0, leader.Address), nameServer.Address)
                == false)
            {
                return DoctorFinding.Fail("message", $"{nameServer.Name} keeps producers from {group.Key}",
                    $"run rocketmq broker writable {Shell.Word(group.Key)} on");
            }
        }

        return DoctorFinding.Ok("message", $"{group.Key} has stored and delivered one on {TestMessage.Topic}");
    }

    private async Task<string?> WhyNotPulledAsync(RunningNode leader, SendResult sent, byte[] body)
    {
        var pulled = await new MessagePuller(_call.Connection, Group)
            .PullAsync(leader.Address, sent.Queue, sent.QueueOffset, 1, DeliveryLimit, cancellationToken: token);
        return pulled.Messages is [var message, ..] && message.Body.Span.SequenceEqual(body) ? null : $"{pulled.Status}";
    }

    /// <summary>Checks what a pull needs without one: the permission, the entry in the queue, and the record in the log.</summary>
    private async Task<string?> WhyNotFoundAsync(RunningNode leader, SendResult sent, byte[] body)
    {
        var key = BrokerConf.BrokerPermission.Name;
        if (int.TryParse(leader.Settings.GetValueOrDefault(key), out var permission) && (permission & PermName.Read) == 0)
            return $"{key} forbids reads";
        var time = _call.Connection.Options.Time;
        var start = time.GetTimestamp();
        while (await _call.Admin.GetMaxOffsetAsync(leader.Address, TestMessage.Topic, 0, token) <= sent.QueueOffset)
        {
            if (time.GetElapsedTime(start) > DeliveryLimit) return "its queue lacks it";
            await Task.Delay(BetweenLooks, time, token);
        }

        if (!MessageId.TryParse(sent.OffsetMessageId, out _, out var position)) return "it has no id";
        var message = await _call.Admin.Messages.GetAtAsync(leader.Address, position, token);
        return message is { } found && found.Body.Span.SequenceEqual(body) ? null : "its log lacks it";
    }
}
