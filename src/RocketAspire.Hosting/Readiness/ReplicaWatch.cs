using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Hosting.Topology;
using RocketAspire.Operations;
using RocketAspire.Operations.Replicas;

namespace RocketAspire.Hosting.Readiness;

/// <summary>Applies the <see cref="ReplicaCheck"/> to what the brokers of a running cluster report.</summary>
/// <param name="leaderOf">The node that takes a group's messages now; null when none does.</param>
internal sealed class ReplicaWatch(Func<string, string?> leaderOf, TimeProvider time)
{
    /// <summary>A broker rests this many times as long as it has worked on an answer.</summary>
    private const int RestFactor = 10;

    private static readonly TimeSpan ShortestPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, ReplicaCheck> _groups = [];
    private readonly ConcurrentDictionary<string, Report> _reports = [];

    /// <inheritdoc cref="ReplicaCheck.WhyBehind"/>
    public string? WhyBehind(string node) => _reports.GetValueOrDefault(node)?.WhyBehind;

    /// <inheritdoc cref="ReplicaCheck.LagOf"/>
    public long? LagOf(string node) => _reports.GetValueOrDefault(node)?.LagBytes;

    public void Forget(string node) => _reports.TryRemove(node, out _);

    public void Note(string node, BrokerNode broker, IReadOnlyDictionary<string, string> runtime, long askedAt)
    {
        lock (_groups)
        {
            if (!_groups.TryGetValue(broker.BrokerName, out var check)) _groups[broker.BrokerName] = check = new(time);
            check.Follow(leaderOf(broker.BrokerName));
            var leads = check.Leader == node;
            if (leads) check.NoteLeader(runtime);
            var report = new Report(runtime.DeclaresCapabilities);
            _reports[node] = leads || broker.IsMaster
                ? report with { LagBytes = 0 }
                : report with { WhyBehind = check.WhyBehind(runtime, askedAt), LagBytes = check.LagOf(runtime) };
        }
    }

    /// <summary>Asks one of Apache's brokers, which can need seconds for the answer. The probes pass on what the engine reports.</summary>
    /// <param name="mayAsk">False while the cluster starts, and while the node is down.</param>
    public async Task PollAsync(string node, BrokerNode broker, RocketMQConnection connection, Func<bool> mayAsk, CancellationToken token)
    {
        var pause = ShortestPause;
        while (true)
        {
            await Task.Delay(pause, time, token).ConfigureAwait(false);
            if (_reports.GetValueOrDefault(node) is { IsOfEngine: true }) return;
            if (!mayAsk()) continue;
            var askedAt = time.GetTimestamp();
            var answer = await NodeAnswer.OfAsync(BrokerRuntime.ReadAsync(connection, broker.Address, token)).ConfigureAwait(false);
            if (answer.Value is { } runtime) Note(node, broker, runtime, askedAt);
            // Users wait for the recovery of a degraded replica.
            var rest = (WhyBehind(node) is null ? RestFactor : 1) * time.GetElapsedTime(askedAt);
            pause = TimeSpan.FromTicks(Math.Clamp(rest.Ticks, ShortestPause.Ticks, LongestPause.Ticks));
        }
    }

    private sealed record Report(bool IsOfEngine, string? WhyBehind = null, long? LagBytes = null);
}
