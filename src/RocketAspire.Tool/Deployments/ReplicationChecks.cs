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

    public async Task<List<DoctorFinding>> RunAsync()
    {
        List<DoctorFinding> findings =
        [
            .. cluster.Nodes.Select(static one => one.Failure is { } failure
                ? DoctorFinding.Fail("node", $"{one.Name} at {one.Node.Address} doesn't answer: {failure.Message}",
                    "start it, or " + ReadLog)
                : DoctorFinding.Ok("node", $"{one.Name} answers at {one.Node.Address}")),
        ];
        foreach (var group in cluster.Groups)
        {
            var leader = cluster.LeaderOf(group);
            findings.AddRange(Roles(group, leader).DefaultIfEmpty(DoctorFinding.Ok("role", $"{leader?.Name} leads {group.Key}")));
            if (leader is not null && group.Count() > 1) findings.AddRange(await CopiesAsync(group, leader).ConfigureAwait(false));
        }

        return findings;
    }

    private IEnumerable<DoctorFinding> Roles(IGrouping<string, RunningNode> group, RunningNode? leader)
    {
        if (leader is null)
            yield return DoctorFinding.Fail("role", $"the name servers know no running master of {group.Key}",
                "start its nodes, or wait for its election");
        foreach (var node in group.Where(static one => one.Failure is null))
        {
            var broker = node.Node.Broker!;
            if (node.Settings.GetValueOrDefault(BrokerConf.BrokerName.Name) is var name && name != group.Key)
                yield return DoctorFinding.Fail("role", $"a node of {name} answers in the place of {node.Name}",
                    "stop it, and start the right one");
            foreach (var nameServer in cluster.NameServers.Where(one => node.Knows(one.Node)))
            {
                var ids = RunningCluster.Listed(nameServer, group.Key).Where(one => one.Value == node.Registered)
                    .Select(static one => one.Key).ToList();
                if (ids.Count == 0)
                    yield return DoctorFinding.Fail("role", $"{nameServer.Name} doesn't list {node.Name}",
                        "wait half a minute, then " + ReadLog);
                else if (!broker.HasElectedMaster && ids.Contains(0) != broker.IsMaster)
                    yield return DoctorFinding.Fail("role",
                        $"{nameServer.Name} lists {node.Name} with the id {ids[0]}, but it is a {broker.Role}", "restart it");
            }

            if (cluster.NameServers.Any() && !cluster.Nodes.Any(one => one.Node.IsNameServer && node.Knows(one.Node)))
                yield return DoctorFinding.Fail("role", $"{node.Name} registers at no recorded name server",
                    "publish with one that it knows");
        }
    }

    private async Task<IEnumerable<DoctorFinding>> CopiesAsync(IGrouping<string, RunningNode> group, RunningNode leader)
    {
        var copies = group.Where(one => one != leader && one.Failure is null).ToList();
        var lags = await Task.WhenAll(copies.Select(copy => LagAsync(copy, leader.LogEnd))).ConfigureAwait(false);
        List<DoctorFinding> findings =
        [
            .. from pair in copies.Zip(lags)
               where pair.Second != 0
               select DoctorFinding.Fail(
                   "replication", $"{pair.First.Name} lacks {pair.Second?.ToString(System.Globalization.CultureInfo.InvariantCulture) ?? "an unknown number of"} "
                   + $"bytes of the log of {leader.Name}", "wait while the number falls; otherwise " + ReadLog),
        ];
        if (!leader.Node.Broker!.IsDLedger && await ConnectedAsync(leader).ConfigureAwait(false) is { } connected
            && connected < copies.Count)
        {
            findings.Add(DoctorFinding.Fail(
                "replication", $"{connected} of {copies.Count} copies are in sync with {leader.Name}",
                    "check that they reach its replication port"));
        }

        return findings.Count > 0 || copies.Count < group.Count() - 1 ? findings
            : [DoctorFinding.Ok("replication", $"each copy of {group.Key} has the log of {leader.Name}")];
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

    /// <returns>The bytes that the copy still lacks after a short time; null when a node doesn't tell.</returns>
    private async Task<long?> LagAsync(RunningNode copy, long? end)
    {
        var time = cluster.Session.Connection.Options.Time;
        for (var start = time.GetTimestamp(); copy.LogEnd < end && time.GetElapsedTime(start) < CatchUpLimit;)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(200), time, token).ConfigureAwait(false);
            copy = await cluster.AskAsync(copy, token).ConfigureAwait(false);
        }

        return end - copy.LogEnd is { } lag ? Math.Max(0, lag) : null;
    }
}
