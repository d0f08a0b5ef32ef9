using RocketAspire.Client.Admin;
using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Running;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Verifying;

internal sealed class NodeChecks
{
    private const string ReadLog = "look at its log";

    private readonly RunningCluster _cluster;
    private readonly List<DoctorFinding> _findings = [];
    private readonly List<ReplicationFault> _faults = [];

    public NodeChecks(RunningCluster cluster)
    {
        _cluster = cluster;
        foreach (var node in cluster.Nodes)
        {
            if (node.Failure is not { } failure) _findings.Add(DoctorFinding.Ok("node", $"{node.Name} answers at {node.Node.Address}"));
            else Fail("node", $"{node.Name} at {node.Node.Address} doesn't answer: {failure.Message}", AdviceFor(node, failure), node);
        }

        foreach (var group in cluster.Groups) CheckRoles(group);
    }

    public IReadOnlyList<DoctorFinding> Findings => _findings;

    /// <summary>The failed findings, each with the nodes that may have caused it.</summary>
    public IReadOnlyList<ReplicationFault> Faults => _faults;

    private static string AdviceFor(RunningNode node, ToolException failure)
    {
        if (failure.ExitCode == ToolExit.NotPermitted) return "if other nodes accept the account, " + node.Advice.OfAccounts;
        if (failure.ExitCode != ToolExit.Unreachable) return "";
        if (FailureText.AdviceOnConnection(failure.Message) is { } advice) return advice;
        if (node.Node.IsNameServer) return "start it, or " + ReadLog;
        return $"{ReadLog}; start it only if it still has its store, and otherwise run {node.Advice.Recover}";
    }

    private void Fail(string check, string message, string nextStep, params RunningNode[] suspects)
    {
        var finding = DoctorFinding.Fail(check, message, nextStep);
        _findings.Add(finding);
        _faults.Add(new(finding, [.. suspects.Select(static node => node.Name)]));
    }

    private void CheckRoles(IGrouping<string, RunningNode> group)
    {
        var before = _faults.Count;
        foreach (var node in group.Where(static one => one.Failure is null)) CheckRole(node);
        if (_cluster.LeaderOf(group.Key) is not { } leader)
        {
            var advice = group.First().Node.Broker!.HasElectedMaster
                ? "start the nodes that still have their stores, or wait for its election"
                : ClusterGap.MasterAdvice;
            Fail("role", $"the name servers know no running master of {group.Key}", advice,
                [.. group.Where(static one => one.Node.Broker!.IsMaster || one.Node.Broker.HasElectedMaster)]);
        }
        else if (_faults.Count == before)
        {
            _findings.Add(DoctorFinding.Ok("role", $"{leader.Name} leads {group.Key}"));
        }
    }

    private void CheckRole(RunningNode node)
    {
        var broker = node.Node.Broker!;
        var name = node.Settings.GetValueOrDefault(BrokerConf.BrokerName.Name);
        if (name != broker.BrokerName)
            Fail("role", $"a node of {name} answers in the place of {node.Name}", "stop it, and start the right one", node);
        if (!_cluster.Nodes.Any(one => one.Node.IsNameServer && node.Knows(one.Node)))
            Fail("role", $"{node.Name} registers at no recorded name server", "publish with one that it knows", node);
        foreach (var server in _cluster.NameServers.Where(one => node.Knows(one.Node)))
        {
            var listed = RunningCluster.Listed(server, broker.BrokerName);
            if (!listed.Values.Contains(node.Registered))
                Fail("role", $"{server.Name} doesn't list {node.Name}", "wait half a minute, then " + ReadLog, node);
            else if (!broker.HasElectedMaster && listed.GetValueOrDefault(0) == node.Registered != broker.IsMaster)
                Fail("role", $"{server.Name} doesn't list {node.Name} as a {broker.Role}", "restart it", node);
        }
    }
}
