using RocketAspire.Client;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Waits;
using RocketAspire.Operations;
using RocketAspire.Production.Failures;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Production.Running;

/// <summary>
/// A rebuilt replica of Apache reads its whole queue of timers again. If it leads before it has finished, it delivers each timed message
/// of the rest once more, also those that were due days ago.
/// </summary>
internal sealed class TimerCatchUp(RocketMQConnection connection, LimitedWait wait, CancellationToken token)
{
    /// <summary>Waits until each replica has read the timers that it has now. The time limit counts from its last progress.</summary>
    /// <exception cref="ToolException">A replica makes no progress.</exception>
    public async Task AwaitAsync(IEnumerable<ReplicaNode> replicas)
    {
        foreach (var replica in replicas.Where(static one => one.Runtime is { DeclaresCapabilities: false, UnreadTimers: > 0 }))
            await AwaitAsync(replica);
    }

    /// <summary>A replica reads only up to its leader's last check point, so under traffic it never reaches the end of its queue.</summary>
    private async Task AwaitAsync(ReplicaNode replica)
    {
        long? wanted = null;
        var reached = long.MinValue;
        while (true)
        {
            var before = reached;
            var why = await wait.TryAsync(WhyNotReadAsync, replica.Name, token);
            if (why is null) return;
            if (reached == before) throw wait.Expired(replica.Name, why);
        }

        async Task<string?> WhyNotReadAsync()
        {
            try
            {
                // In this order, new timers can only make the replica seem slower.
                var end = await new RocketMQAdmin(connection).GetMaxOffsetAsync(replica.Address, TopicNames.Timer, 0, token);
                var runtime = await BrokerRuntime.ReadAsync(connection, replica.Address, token);
                wanted ??= end;
                reached = Math.Max(reached, end - (runtime.UnreadTimers ?? 0));
                return reached >= wanted ? null : $"it has yet to read {wanted - reached} timers, and would repeat them as the leader";
            }
            catch (Exception e) when (NodeAnswer.IsMissing(e))
            {
                return e.Message;
            }
        }
    }
}
