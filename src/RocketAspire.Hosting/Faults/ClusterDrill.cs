using System.Text.Json;
using System.Text.Json.Nodes;
using RocketAspire.Clusters.Drills;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Readiness;

namespace RocketAspire.Hosting.Faults;

/// <summary>Runs the failover drill on a cluster of the AppHost, one at a time.</summary>
internal sealed class ClusterDrill(RocketMQClusterHandle cluster)
{
    /// <summary>A broker on a busy machine needs longer to create a topic than to answer a probe.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private readonly ClusterReadiness _readiness = ClusterReadiness.Of(cluster.Resource);
    private int _isRunning;

    /// <exception cref="InvalidOperationException">The drill couldn't measure.</exception>
    public async Task<CommandOutcome> RunAsync(string group, CancellationToken token)
    {
        if (Interlocked.Exchange(ref _isRunning, 1) != 0)
            throw new InvalidOperationException($"a drill is running on {cluster.Resource.Name}; wait for its verdict");
        try
        {
            var verdict = await MeasureAsync(group, token).ConfigureAwait(false);
            Say(string.Join(Environment.NewLine, verdict.Lines));
            return new(verdict.Conclusion, verdict.Values.Select(AsJson)) { HasFailed = !verdict.IsPassed, Table = [.. verdict.Lines] };
        }
        catch (Exception e) when (e is InvalidOperationException or TimeoutException)
        {
            var failure = "the drill couldn't measure: " + e.Message;
            // These lines name the command that ends each injected fault.
            var faulty = cluster.Resource.Nodes.Where(static node => node.State.Fault is not null);
            var faults = faulty.Select(static node => $"{node.Name}: {node.State.Fault}").ToList();
            if (faults.Count > 0) failure += ". Faults in force: " + string.Join("; ", faults);
            cluster.Resource.Notices.SayOfPart(failure);
            throw new InvalidOperationException(failure, e);
        }
        finally
        {
            _isRunning = 0;
        }
    }

    private static KeyValuePair<string, JsonNode?> AsJson((string Name, object? Value) field) =>
        KeyValuePair.Create(field.Name, JsonSerializer.SerializeToNode(field.Value));

    private async Task<DrillVerdict> MeasureAsync(string group, CancellationToken token)
    {
        // A kill before the first readiness would count as a failed start.
        if (!_readiness.WasAnnounced) await cluster.WaitUntilHealthyAsync(token).ConfigureAwait(false);
        var members = new GroupNodes(cluster.Resource, group).All;
        // A test may have injected a fault a moment ago, without a command.
        await Task.WhenAll(members.Select(node => cluster.Parts.RefreshAsync(node, token))).ConfigureAwait(false);
        var addresses = members.ToDictionary(static node => node.Name, static node => node.Address);
        var connection = _readiness.Connect(RequestTimeout);
        await using (connection.ConfigureAwait(false))
        {
            var drill = new FailoverDrill(connection, new DrillNodes(cluster, group, addresses), cluster.WaitTimeout, Say);
            return await drill.RunAsync(token).ConfigureAwait(false);
        }
    }

    private void Say(string text) => cluster.Resource.Notices.SayOfPart("drill: " + text);

    private sealed record DrillNodes(RocketMQClusterHandle Cluster, string Group, IReadOnlyDictionary<string, string> Addresses)
        : IDrillNodes
    {
        public string StopVerb => "killed";

        public string? IsolationOf(string node) => Cluster.GetNode(node).State.Isolation;

        /// <summary>Only the engine without <c>behaveLike</c> elects a leader without a majority of the controllers.</summary>
        public Task PrepareAsync(string node, CancellationToken token)
        {
            var topology = Cluster.Resource.Topology!;
            var isControlled = Cluster.GetNode(node).Resource.Broker!.IsControlled;
            if (!isControlled || topology.Abilities == BrokerAbilities.OfEngine) return Task.CompletedTask;

            var answering = ClusterReadiness.Of(Cluster.Resource).NameServers.ToList();
            var controllers = topology.NameServers.Where(static one => ControllerRules.AddressOf(one.Conf) is not null).ToList();
            var away = controllers.FindAll(one => !answering.Contains(one.Address));
            var haveMajority = away.Count == 0 || 2 * away.Count < controllers.Count;
            if (haveMajority) return Task.CompletedTask;
            var names = string.Join(" and ", away.Select(static one => one.Name));
            throw DrillException.Keeps(node, $"the controllers have no majority. Repair {names} first");
        }

        /// <summary>A kill that is cancelled may still take effect, after the start has found the node running.</summary>
        public Task StopAsync(string node, CancellationToken token) => Cluster.GetNode(node).KillAsync(CancellationToken.None);

        public Task StartAsync(string node, CancellationToken token) => Cluster.GetNode(node).StartAsync(token);
    }
}
