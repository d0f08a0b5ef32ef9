using RocketAspire.Broker.Roles;
using RocketAspire.Broker.Settings;

namespace RocketAspire.Broker.Tables;

/// <summary>
/// Which client of a group consumes a queue in order. A lock that isn't renewed within 60 s may be taken by another client.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/client/rebalance/RebalanceLockManager.java
/// </remarks>
internal sealed class QueueLockTable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Dictionary<MessageQueue, Holder>> _groups = new(StringComparer.Ordinal);
    private readonly TimeProvider _time;
    private readonly IGroupRole? _role;

    /// <param name="role">In a DLedger group only the leader grants locks, and forgets them when its lead ends; otherwise null.</param>
    public QueueLockTable(TimeProvider time, IGroupRole? role = null)
    {
        _time = time;
        _role = role;
        if (role is not null) role.LeadEnded += Clear;
    }

    public QueueLockGrants Grants => _role?.LockGrants ?? QueueLockGrants.ToAll;

    /// <summary>Those of the queues that the client holds now.</summary>
    /// <param name="isProven">It has shown that it holds them already.</param>
    public List<MessageQueue> TryLock(string group, string clientId, IEnumerable<MessageQueue> queues, bool isProven = false)
    {
        var now = _time.GetTimestamp();
        var held = new List<MessageQueue>();
        lock (_gate)
        {
            var grants = Grants;
            if (grants == QueueLockGrants.None) return held;
            var toAll = isProven || grants == QueueLockGrants.ToAll;
            if (!_groups.TryGetValue(group, out var locks)) _groups[group] = locks = [];
            foreach (var queue in queues)
            {
                var free = locks.TryGetValue(queue, out var holder)
                    ? holder.ClientId == clientId || IsExpired(holder, now)
                    : toAll;
                if (!free) continue;
                locks[queue] = new Holder(clientId, now);
                held.Add(queue);
            }

            if (locks.Count == 0) _groups.Remove(group);
        }

        return held;
    }

    /// <summary>Gives back what the client holds; other clients' locks stay.</summary>
    public void Unlock(string group, string clientId, IEnumerable<MessageQueue> queues)
    {
        lock (_gate)
        {
            if (!_groups.TryGetValue(group, out var locks)) return;
            foreach (var queue in queues)
            {
                if (locks.TryGetValue(queue, out var holder) && holder.ClientId == clientId) locks.Remove(queue);
            }

            if (locks.Count == 0) _groups.Remove(group);
        }
    }

    /// <summary>Ends a client's locks in all groups, as their lifetime would.</summary>
    public void Expire(string clientId)
    {
        lock (_gate)
        {
            foreach (var (group, locks) in _groups) Unlock(group, clientId, [.. locks.Keys]);
        }
    }

    public bool IsAnyHeld(string group)
    {
        var now = _time.GetTimestamp();
        lock (_gate) return _groups.TryGetValue(group, out var locks) && locks.Values.Any(holder => !IsExpired(holder, now));
    }

    /// <summary>Forgets locks long expired, so that groups that went away leave nothing behind.</summary>
    public void RemoveExpired()
    {
        var now = _time.GetTimestamp();
        lock (_gate)
        {
            foreach (var (group, locks) in _groups)
            {
                foreach (var (queue, holder) in locks)
                {
                    if (IsExpired(holder, now)) locks.Remove(queue);
                }

                if (locks.Count == 0) _groups.Remove(group);
            }
        }
    }

    private bool IsExpired(Holder holder, long now) => _time.GetElapsedTime(holder.RenewedAt, now) > BrokerOptions.QueueLockLifetime;

    private void Clear()
    {
        lock (_gate) _groups.Clear();
    }

    private readonly record struct Holder(string ClientId, long RenewedAt);
}
