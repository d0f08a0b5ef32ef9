using Microsoft.EntityFrameworkCore;
using RocketAspire.EntityFrameworkCore.Inbox;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore;

/// <summary>Removes keys from the inbox of a context, so that a replay has an effect again. A singleton service.</summary>
public sealed class RocketMQInbox<TContext>
    where TContext : DbContext
{
    private readonly ContextSource _contexts;

    internal RocketMQInbox(ContextSource contexts) => _contexts = contexts;

    /// <summary>Removes one key of a group.</summary>
    /// <param name="group">The consumer group without its namespace.</param>
    /// <param name="key">The message's id, or what the consumer's function returns for it.</param>
    /// <returns>False: the inbox doesn't contain the key.</returns>
    public async Task<bool> ForgetAsync(string group, string key, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(group);
        ArgumentException.ThrowIfNullOrEmpty(key);
        List<string> ids = [InboxKeys.IdOf(group, key)];
        return await _contexts.RunAsync(db => InboxKeys.DeleteAsync(db, ids, cancellationToken)).ConfigureAwait(false) > 0;
    }

    /// <summary>Removes the keys that a group has handled at or after a time, in batches.</summary>
    /// <param name="group">The consumer group without its namespace.</param>
    /// <returns>The number of removed keys.</returns>
    public async Task<long> ForgetSinceAsync(string group, DateTimeOffset since, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(group);
        var (sinceMs, after, removed) = (since.ToUnixTimeMilliseconds(), "", 0L);
        while (true)
        {
            var page = await _contexts.RunAsync(db => db.Set<InboxRow>()
                .Where(row => row.ConsumerGroup == group && row.HandledAtMs >= sinceMs && row.Id.CompareTo(after) > 0)
                .OrderBy(static row => row.Id).Select(static row => new { row.Id, row.ConsumerGroup }).Take(InboxKeys.BatchRows)
                .ToListAsync(cancellationToken)).ConfigureAwait(false);
            if (page.Count == 0) return removed;
            after = page[^1].Id;
            // The database may ignore the case of letters, and RocketMQ doesn't.
            var ids = page.Where(row => row.ConsumerGroup == group).Select(static row => row.Id).ToList();
            removed += await _contexts.RunAsync(db => InboxKeys.DeleteAsync(db, ids, cancellationToken)).ConfigureAwait(false);
        }
    }
}
