using RocketAspire.Hosting.Doctor;
using RocketAspire.Protocol.Config;
using RocketAspire.Tool.Connections;

namespace RocketAspire.Tool.Deployments;

/// <summary>Whether a cluster can spare a node: each node answers, has its role at each name server, and has its leader's log.</summary>
internal sealed class ReplicationChecks(RunningCluster cluster, CancellationToken token)
{
    private const string ReadLog = "look at its log";

    /// <summary>A copy that has the leader's messages this soon is in step with it.</summary>
    private static readonly TimeSpan CatchUpLimit = TimeSpan.FromSeconds(5);

    private readonly List<DoctorFinding> _findings = [];
    private readonly List<(string Message, RunningNode[] Suspects)> _failures = [];

    /// <summary>The failed findings, each with the nodes that may have caused it.</summary>
    public IReadOnlyList<(string Message, RunningNode[] Suspects)> Failures => _failures;

    public async Task<IReadOnlyList<DoctorFinding>> RunAsync()
    {
        foreach (var node in cluster.Nodes)
        {
            if (node.Failure is not { } failure) _findings.Add(DoctorFinding.Ok("node", $"{node.Name} answers at {node.Node.Address}"));
            else Fail("node", $"{node.Name} at {node.Node.Address} doesn't answer: {failure.Message}", AdviceFor(failure), node);
        }

        foreach (var group in cluster.Groups)
        {
            var (leader, before) = (cluster.LeaderOf(group), _failures.Count);
            foreach (var node in group.Where(static one => one.Failure is null)) CheckRole(node);
            if (leader is null)
            {
                Fail("role", $"the name servers know no running master of {group.Key}", "start its nodes, or wait for its election",
                    [.. group.Where(static one => one.Node.Broker!.IsMaster || one.Node.Broker.HasElectedMaster)]);
                continue;
            }

            if (_failures.Count == before) _findings.Add(DoctorFinding.Ok("role", $"{leader.Name} leads {group.Key}"));
            await CheckCopiesAsync([.. group.Where(one => one != leader)], leader).ConfigureAwait(false);
        }

        return _findings;
    }

    private static string AdviceFor(ToolException failure) =>
        failure.ExitCode == ToolExit.Unreachable ? FailureText.AdviceOnConnection(failure.Message) ?? "start it, or " + ReadLog : "";

    private void Fail(string check, string message, string nextStep, params RunningNode[] suspects)
    {
        _findings.Add(DoctorFinding.Fail(check, message, nextStep));
        _failures.Add((message, suspects));
    }

    private void CheckRole(RunningNode node)
    {
        var broker = node.Node.Broker!;
        if (node.Settings.GetValueOrDefault(BrokerConf.BrokerName.Name) is var name && name != broker.BrokerName)
            Fail("role", $"a node of {name} answers in the place of {node.Name}", "stop it, and start the right one", node);
        if (!cluster.Nodes.Any(one => one.Node.IsNameServer && node.Knows(one.Node)))
            Fail("role", $"{node.Name} registers at no recorded name server", "publish with one that it knows", node);
        foreach (var server in cluster.NameServers.Where(one => node.Knows(one.Node)))
        {
            var listed = RunningCluster.Listed(server, broker.BrokerName);
            if (!listed.Values.Contains(node.Registered))
                Fail("role", $"{server.Name} doesn't list {node.Name}", "wait half a minute, then " + ReadLog, node);
            else if (!broker.HasElectedMaster && listed.GetValueOrDefault(0) == node.Registered != broker.IsMaster)
                Fail("role", $"{server.Name} doesn't list {node.Name} as a {broker.Role}", "restart it", node);
        }
    }

    private async Task CheckCopiesAsync(List<RunningNode> all, RunningNode leader)
    {
        var (copies, before) = (all.FindAll(static one => one.Failure is null), _failures.Count);
        if (copies.Count == 0) return;
        var ends = await Task.WhenAll(copies.Select(copy => AwaitLogAsync(copy, leader.LogEnd))).ConfigureAwait(false);
        var latest = (await cluster.AskAsync(leader, token).ConfigureAwait(false)).LogEnd;
        foreach (var (copy, end) in copies.Zip(ends))
        {
            if (!(end >= leader.LogEnd))
            {
                Fail("replication", $"{copy.Name} lacks {leader.LogEnd - end} bytes of the log of {leader.Name}",
                    "wait while the number falls; otherwise " + ReadLog, copy);
            }
            else if (end > latest && !leader.Node.Broker!.HasElectedMaster)
            {
                // A restart of either node would not help, so neither is a suspect.
                Fail("replication", $"{leader.Name} has lost messages: the log of its slave {copy.Name} is {end - latest} bytes longer",
                    "stop the master, and copy the slave's store to it");
            }
        }

        if (!leader.Node.Broker!.IsDLedger && await ConnectedAsync(leader).ConfigureAwait(false) is { } count && count < copies.Count)
        {
            Fail("replication", $"{count} of {copies.Count} copies are in sync with {leader.Name}",
                "check that they reach its replication port", [.. copies]);
        }

        if (_failures.Count == before && copies.Count == all.Count)
            _findings.Add(DoctorFinding.Ok("replication", $"each copy of {leader.Node.Group} has the log of {leader.Name}"));
    }

    /// <summary>Equal logs don't prove a connection while nobody sends. RocketMQ 4 doesn't tell its connections.</summary>
    private async Task<int?> ConnectedAsync(RunningNode leader)
    {
        try
        {
            return (await cluster.Session.Admin.Brokers.GetHaStatusAsync(leader.Address, token).ConfigureAwait(false))?.Connections
                .Count(static one => one.InSync);
        }
        catch (Exception e) when (FailureText.Of(e) is not null)
        {
            return 0;
        }
    }

    /// <returns>The end of the copy's log when it has reached the leader's, or after a short time.</returns>
    private async Task<long?> AwaitLogAsync(RunningNode copy, long? end)
    {
        var time = cluster.Session.Connection.Options.Time;
        for (var start = time.GetTimestamp(); copy.LogEnd < end && time.GetElapsedTime(start) < CatchUpLimit;)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(200), time, token).ConfigureAwait(false);
            copy = await cluster.AskAsync(copy, token).ConfigureAwait(false);
        }

        return copy.LogEnd;
    }
}
