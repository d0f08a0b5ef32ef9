using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Drills;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Running;
using RocketAspire.Production.Targets;

namespace RocketAspire.Production.Restarting;

/// <summary>
/// A broker group of a published cluster, for a drill. The users' producers and consumers get the same care as in a rolling restart, but
/// the leader keeps its role until it stops.
/// </summary>
internal sealed class DeployedDrillNodes(
    Deployment deployment, RunningCluster cluster, string group, RestartSettings settings, Action<string> say) : IDrillNodes
{
    private readonly RestartSteps _steps = new(deployment, cluster.Connection.Options, settings, say, isDrill: true);
    private volatile IReadOnlyDictionary<string, string> _addresses =
        cluster.Nodes.Where(one => one.Node.Group == group).ToDictionary(static one => one.Name, AddressOf);

    private bool _mayHaveStopped;

    public string Group => group;

    public IReadOnlyDictionary<string, string> Addresses => _addresses;

    public string StopVerb => "stopped";

    public async Task PrepareAsync(string node, CancellationToken token)
    {
        while (true)
        {
            var replicas = await LookAgainAsync(node, token);
            if (await WhyNoElectionAsync(replicas, token) is { } gap) throw DrillException.Keeps(node, gap);
            var (why, remaining) = await _steps.Routes.PrepareAsync(cluster, cluster[node], token);
            if (why is not null) throw DrillException.Keeps(node, why);
            if (remaining == TimeSpan.Zero) return;
            await _steps.Routes.AwaitPollsAsync(node, remaining, token);
        }
    }

    public async Task StopAsync(string node, CancellationToken token)
    {
        await LookAgainAsync(node, token);
        var why = await _steps.Stop.PrepareAsync(cluster, cluster[node], token);
        if (why is not null) throw DrillException.Keeps(node, why);

        _mayHaveStopped = true;
        try
        {
            await deployment.StopAsync(Find(node), token);
        }
        catch (Exception) when (token.IsCancellationRequested)
        {
            // Ctrl+C has ended the program too. A node that is still ending would count as running, and nothing would start it.
            await deployment.StopAsync(Find(node), CancellationToken.None);
        }
    }

    /// <summary>Repeats the start until the node answers, because Ctrl+C or the network can end the program that starts it.</summary>
    public async Task StartAsync(string node, CancellationToken token)
    {
        if (!_mayHaveStopped) return;
        if (await _steps.Wait.TryAsync(() => WhyNotRunningAsync(node, token), node, token) is { } why)
            throw new DrillException($"{node} may be stopped, so run rocketmq restart: {why}");
    }

    public Task ReconnectAsync() => cluster.LookAgainAsync(deployment, CancellationToken.None);

    public async Task<string?> WhyNotRestoredAsync(CancellationToken token)
    {
        try
        {
            await _steps.Wait.UntilAsync(WhyNotAsync, Group, token);
            await _steps.Stop.AwaitConsumersAsync(token);
            var ofRetries = await new RetryRepair(deployment, cluster, before: [], say, token).RunAsync();
            return ofRetries.Concat(_steps.Unrepaired).FirstOrDefault();
        }
        catch (ToolException e)
        {
            return e.Message;
        }

        async Task<string?> WhyNotAsync()
        {
            await cluster.LookAgainAsync(deployment, token);
            if (cluster.ReplicasOf(Group) is null) return "the name servers don't agree on its master";
            await _steps.Stop.CheckStartAsync(cluster, token);
            return await _steps.Stop.WhyNotKeptAsync(cluster, token)
                ?? await _steps.Routes.WhyNotReopenedAsync(cluster, except: null, token);
        }
    }

    public Task CleanUpAsync(bool isInterrupted) => _steps.CleanUpAsync(restarting: null, isInterrupted);

    /// <summary>A node that doesn't answer hasn't told with which address it registers.</summary>
    private static string AddressOf(RunningNode node) => node.Failure is null ? node.Registered : node.Address;

    private RecordedNode Find(string node) => deployment.Record.Find(node)!;

    /// <exception cref="DrillException">The node no longer leads, or the rest of the cluster can't do without it.</exception>
    private async Task<ReplicaGroup> LookAgainAsync(string node, CancellationToken token)
    {
        await cluster.LookAgainAsync(deployment, token);
        if (cluster.ReplicasOf(Group) is not { } replicas || replicas.Leader.Name != node)
            throw DrillException.Keeps(node, $"the name servers no longer agree that it leads {Group}");

        var others = cluster.Groups.Select(static one => one.Key).Where(name => name != Group).ToList();
        if (others.Count > 0 && others.TrueForAll(name => cluster.ReplicasOf(name) is null))
            throw DrillException.Keeps(node, $"no other group has a master. Repair {string.Join(" or ", others)} first");

        if (!replicas.Leader.Node.IsControlled || !LeadHandover.IsNeeded(replicas)) return replicas;
        var controller = await new RunningControllers(deployment, cluster, token).LeaderAsync();
        return controller is null ? throw DrillException.Keeps(node, "no controller leads") : replicas;
    }

    /// <summary>Any follower that runs may become the leader, and its tables then replace those of all other nodes.</summary>
    private async Task<string?> WhyNoElectionAsync(ReplicaGroup replicas, CancellationToken token)
    {
        if (!replicas.Leader.Node.HasElectedMaster) return null;
        var faults = await new LogCheck(cluster.Connection, token).RunAsync(replicas);
        if (faults.FirstOrDefault() is { } fault) return fault.Finding.Message;
        return await TableCopies.AwaitAsync(cluster, replicas, _steps.Wait, token);
    }

    private async Task<string?> WhyNotRunningAsync(string node, CancellationToken token)
    {
        await cluster.LookAgainAsync(deployment, token);
        var seen = cluster[node];
        if (seen.Failure is null)
        {
            _addresses = new Dictionary<string, string>(_addresses) { [node] = seen.Registered };
            return null;
        }

        return await FailureText.WhyFailedAsync(() => deployment.StartAsync(seen.Node, token)) ?? seen.Failure.Message;
    }
}
