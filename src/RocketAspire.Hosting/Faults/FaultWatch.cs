using System.Diagnostics;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Readiness;

namespace RocketAspire.Hosting.Faults;

/// <summary>
/// Asks each embedded broker for its faults, and writes its <see cref="NodeState.Faults"/>. It polls, because tests and users can use
/// fault control without a command.
/// </summary>
/// <remarks>A fault that bypasses the commands therefore reaches the state up to 2 s late.</remarks>
internal sealed class FaultWatch(RocketMQClusterResource cluster, IServiceProvider services)
{
    private const string Name = "the check of injected faults";
    private const string Question = """{"status":true}""";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    // The time of the question whose answer each node's state has.
    private readonly Dictionary<IRocketMQNode, long> _askedAt = [];

    public void Start() => HostTask.Start(services, Name, async stopping =>
    {
        while (true)
        {
            await Task.Delay(Beat.Next(Interval), stopping).ConfigureAwait(false);
            await HostTask.TryAsync(services, Name, AskAllAsync).ConfigureAwait(false);
        }

        Task AskAllAsync() => Task.WhenAll(cluster.Nodes.Select(node => AskAsync(node, stopping)));
    });

    public async Task AskAsync(IRocketMQNode node, CancellationToken cancellationToken)
    {
        var state = node.State;
        // A paused process can't answer.
        if (node.Faults is not { } control || !state.IsActive) return;
        var askedAt = Stopwatch.GetTimestamp();
        string answer;
        try
        {
            answer = await control.SendAsync(Question, cancellationToken).ConfigureAwait(false);
        }
        catch (InvalidOperationException)
        {
            // The broker is starting or stopping.
            return;
        }

        var broker = node.Broker!;
        var faults = FaultReport.Read(answer, peer => NodeOf(broker.BrokerName, peer), broker.HasElectedMaster);
        lock (_askedAt)
        {
            // The answer to an earlier question may arrive later.
            if (_askedAt.GetValueOrDefault(node) > askedAt) return;
            _askedAt[node] = askedAt;
            cluster.NodeStates.NoteFaults(node, state.Run, faults);
        }
    }

    private string NodeOf(string group, string peer)
    {
        var broker = cluster.Topology!.Brokers.FirstOrDefault(one => one.BrokerName == group && one.PeerName == peer);
        return broker?.Name ?? "peer " + peer;
    }
}
