using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Publishing.Records;
using RocketAspire.Operations.Drills;

namespace RocketAspire.Tool.Deployments;

/// <summary>A broker group of a published cluster, for a drill.</summary>
/// <param name="say">Receives the progress.</param>
internal sealed class DeployedDrillNodes(Deployment deployment, RunningCluster cluster, string group, LimitedWait wait, Action<string> say)
    : IDrillNodes
{
    private volatile IReadOnlyDictionary<string, string> _addresses =
        cluster.Nodes.Where(one => one.Node.Group == group).ToDictionary(static one => one.Name, AddressOf);

    private bool _mayHaveStopped;

    public string Group => group;

    public IReadOnlyDictionary<string, string> Addresses => _addresses;

    public string StopVerb => "stopped";

    public async Task StopAsync(string node, CancellationToken token)
    {
        await cluster.LookAgainAsync(deployment, token).ConfigureAwait(false);
        if (await WhyNotSparedAsync(node, token).ConfigureAwait(false) is { } why)
            throw new DrillException($"{node} keeps running, because {why}");

        _mayHaveStopped = true;
        try
        {
            await deployment.StopAsync(Find(node), token).ConfigureAwait(false);
        }
        catch (Exception) when (token.IsCancellationRequested)
        {
            // Ctrl+C has ended the program too. A node that is still ending would count as running, and nothing would start it.
            await deployment.StopAsync(Find(node), CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>Repeats the start until the node answers, because Ctrl+C or the network can end the program that starts it.</summary>
    public async Task StartAsync(string node, CancellationToken token)
    {
        if (!_mayHaveStopped) return;
        if (await wait.TryAsync(() => WhyNotRunningAsync(node, token), node, token).ConfigureAwait(false) is { } why)
            throw new DrillException($"{node} may be stopped, so run rocketmq restart: {why}");
    }

    public Task ReconnectAsync() => cluster.LookAgainAsync(deployment, CancellationToken.None);

    /// <summary>A node that doesn't answer hasn't told with which address it registers.</summary>
    private static string AddressOf(RunningNode node) => node.Failure is null ? node.Registered : node.Address;

    private RecordedNode Find(string node) => deployment.Record.Find(node)!;

    /// <summary>The drill's own consumer group shows what the release would lose. The users' groups must not pay for that.</summary>
    /// <returns>Null when the group's other nodes have all that they need; otherwise the reason.</returns>
    private async Task<string?> WhyNotSparedAsync(string node, CancellationToken token)
    {
        if (cluster.ReplicasOf(group) is not { } replicas || replicas.Leader.Name != node)
            return $"the name servers no longer agree that it leads {group}";
        if (replicas.Leader.Node.HasElectedMaster && await WhyNoElectionAsync(replicas, token).ConfigureAwait(false) is { } why) return why;

        var handover = new OffsetHandover(cluster, replicas, say, token)
        {
            Skips = static key => key.Group.StartsWith(DrillQueue.Prefix, StringComparison.Ordinal),
        };
        return await handover.RunAsync(wait.Limit).ConfigureAwait(false);
    }

    /// <summary>The next leader needs the log, and its tables replace those of all other nodes.</summary>
    private async Task<string?> WhyNoElectionAsync(ReplicaGroup replicas, CancellationToken token)
    {
        var faults = await new LogCheck(cluster.Session.Connection, token).RunAsync(replicas).ConfigureAwait(false);
        if (faults.FirstOrDefault() is { } fault) return fault.Finding.Message;

        var needsController = replicas.Leader.Node.IsControlled && LeadHandover.IsNeeded(replicas);
        var handover = new LeadHandover(deployment, cluster, replicas, token);
        if (needsController && await handover.LeadingControllerAsync().ConfigureAwait(false) is null) return "no controller leads";
        return await TableCopies.AwaitAsync(cluster, replicas, wait, token).ConfigureAwait(false);
    }

    private async Task<string?> WhyNotRunningAsync(string node, CancellationToken token)
    {
        await cluster.LookAgainAsync(deployment, token).ConfigureAwait(false);
        var seen = cluster.Nodes.First(one => one.Name == node);
        if (seen.Failure is null)
        {
            _addresses = new Dictionary<string, string>(_addresses) { [node] = seen.Registered };
            return null;
        }

        try
        {
            await deployment.StartAsync(seen.Node, token).ConfigureAwait(false);
            return seen.Failure.Message;
        }
        catch (ToolException e)
        {
            return e.Message;
        }
    }
}
