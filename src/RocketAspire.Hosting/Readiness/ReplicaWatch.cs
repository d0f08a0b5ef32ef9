using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Operations;
using RocketAspire.Operations.Replicas;

namespace RocketAspire.Hosting.Readiness;

/// <summary>Applies the <see cref="ReplicaCheck"/> to what the brokers report, and writes each one's <see cref="NodeState.Lag"/>.</summary>
internal sealed class ReplicaWatch(ClusterReadiness readiness, TimeProvider time)
{
    /// <summary>A broker rests this many times as long as it has worked on an answer.</summary>
    private const int RestFactor = 10;

    private static readonly TimeSpan ShortestPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, ReplicaCheck> _groups = [];
    private readonly ConcurrentDictionary<IRocketMQNode, bool> _isOfEngine = [];

    public void Note(IRocketMQNode node, IReadOnlyDictionary<string, string> runtime, long askedAt)
    {
        var broker = node.Broker!;
        _isOfEngine[node] = runtime.DeclaresCapabilities;
        lock (_groups)
        {
            if (!_groups.TryGetValue(broker.BrokerName, out var check)) _groups[broker.BrokerName] = check = new(time);
            check.Follow(readiness.Masters.FirstOrDefault(master => master.Group == broker.BrokerName)?.Node);
            var leads = check.Leader == node.Name;
            if (leads) check.NoteLeader(runtime);

            var isReplica = !leads && !broker.IsMaster;
            var lag = new ReplicaLag(Bytes: 0);
            if (isReplica) lag = new(check.LagOf(runtime), check.WhyBehind(runtime, askedAt), runtime.StoreProblem is not null);
            node.Cluster.NodeStates.NoteLag(node, lag);
        }
    }

    /// <summary>Asks one of Apache's brokers, which can need seconds for the answer. The probes pass on what the engine reports.</summary>
    /// <param name="hasNetwork">Null for a node that needs no network of containers.</param>
    public async Task PollAsync(IRocketMQNode node, RocketMQConnection connection, Func<bool>? hasNetwork, CancellationToken token)
    {
        var pause = ShortestPause;
        while (true)
        {
            await Task.Delay(pause, time, token).ConfigureAwait(false);
            if (_isOfEngine.GetValueOrDefault(node)) return;
            var mayAsk = readiness.WasAnnounced && node.State.Probe.Answers && hasNetwork?.Invoke() != false;
            if (!mayAsk) continue;

            var askedAt = time.GetTimestamp();
            var answer = await NodeAnswer.OfAsync(BrokerRuntime.ReadAsync(connection, node.Address, token)).ConfigureAwait(false);
            if (answer.Value is { } runtime) Note(node, runtime, askedAt);

            // Users wait for the recovery of a degraded replica.
            var isBehind = node.State.Lag?.WhyBehind is not null;
            var rest = (isBehind ? 1 : RestFactor) * time.GetElapsedTime(askedAt);
            pause = TimeSpan.FromTicks(Math.Clamp(rest.Ticks, ShortestPause.Ticks, LongestPause.Ticks));
        }
    }
}
