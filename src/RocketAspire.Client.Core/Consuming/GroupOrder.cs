using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// Knows whether a member consumes in order: by its own setting, and without one as soon as any broker lists its group as ordered. The
/// member reads nothing at a node before that node has answered, and asks again while it runs.
/// </summary>
/// <remarks>
/// A member never gives the order up, because a broker also reports each automatically created group as unordered. RocketMQ 4 stores no
/// order, a proxy doesn't forward the question, and ACL 2.0 demands the permission Get for it.
/// </remarks>
/// <param name="configured">Null: the member follows its group.</param>
/// <param name="changed">Called once, when the member finds its group ordered.</param>
internal sealed class GroupOrder(RocketMQClient client, ConsumerGroupCalls calls, bool? configured, Action changed, ILogger logger)
{
    // A managed service may answer a request that it doesn't know with a general error, or not at all.
    private const int MaxFailures = 5;

    // Less than the usual time between two rebalances, so that each of them asks.
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan FailureAge = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Node> _nodes = new(StringComparer.Ordinal);
    private int _isDeclared;

    public bool IsOrdered => configured ?? IsDeclared;

    /// <summary>The member consumes in order because its group is ordered.</summary>
    public bool IsDeclared => Volatile.Read(ref _isDeclared) != 0;

    /// <summary>Completes when the broker has told the order, or can't. An outdated answer is renewed in the background.</summary>
    /// <exception cref="RocketMQResponseException">The broker doesn't have the group, or has failed.</exception>
    public Task LearnAsync(string brokerName)
    {
        if (configured is not null || IsDeclared) return Task.CompletedTask;
        var address = calls.ReaderOf(brokerName).Address;
        lock (_gate)
        {
            if (!_nodes.TryGetValue(address, out var node)) _nodes[address] = node = new();
            var isDue = node.Asking.IsCompleted && client.Time.GetElapsedTime(node.AnsweredAt) >= node.Lifetime;
            if (isDue) node.Asking = Failures.Observed(Task.Run(() => AskAsync(address, node)));
            return node.IsKnown ? Task.CompletedTask : node.Asking;
        }
    }

    /// <summary>Asks all brokers of these queues that answer. The reader of a queue reports a failure.</summary>
    public async Task TryLearnAsync(IEnumerable<MessageQueue> queues)
    {
        var brokers = queues.Select(static queue => queue.BrokerName).Distinct(StringComparer.Ordinal).Where(calls.IsAnswering);
        await Task.WhenAll(brokers.Select(async broker => await LearnAsync(broker).ConfigureAwait(false)))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task<bool> AskAsync(string address, Node node)
    {
        var lifetime = FailureAge;
        try
        {
            var group = await GroupSettings.ReadAsync(client, calls.Group, address).ConfigureAwait(false);
            if (group.ConsumeMessageOrderly) Follow();
            (node.IsKnown, lifetime) = (true, MaxAge);
        }
        catch (Exception e) when (Failures.IsCluster(e))
        {
            client.Heartbeats.NoteFailure(e);
            if (GroupSettings.IsRefusal(e))
            {
                // An account that may not even consume yet can get both permissions at once.
                node.IsKnown = client.Heartbeats.RefusalOf(calls.Group, isConsumer: true) is null;
                if (node.IsKnown) lifetime = GroupSettings.RefusalAge;
                return true;
            }

            var isOnlyThisRequest = Failures.IsTransient(e) && e is not RemotingConnectException && !client.Heartbeats.IsSilent(address);
            node.Failures = isOnlyThisRequest ? node.Failures + 1 : 0;
            if (node.Failures < MaxFailures) throw;
            (node.IsKnown, lifetime) = (true, MaxAge);
        }
        finally
        {
            (node.AnsweredAt, node.Lifetime) = (client.Time.GetTimestamp(), lifetime);
        }

        return true;
    }

    private void Follow()
    {
        if (Interlocked.Exchange(ref _isDeclared, 1) != 0) return;
        Log.FollowsDeclaredOrder(logger, calls.Group);
        changed();
    }

    private sealed class Node
    {
        public volatile bool IsKnown;

        public Task Asking { get; set; } = Task.CompletedTask;

        /// <summary>A timestamp of the monotonic clock.</summary>
        public long AnsweredAt { get; set; }

        public TimeSpan Lifetime { get; set; } = TimeSpan.MinValue;

        public int Failures { get; set; }
    }
}
