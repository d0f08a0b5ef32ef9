using Microsoft.EntityFrameworkCore;
using RocketAspire.EntityFrameworkCore.Inbox;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore;

/// <summary>
/// Removes keys from the inbox of a context, so that the consumer handles their messages again when you replay them. Adding an
/// inbox registers it as a singleton.
/// </summary>
public sealed class RocketMQInbox<TContext>
    where TContext : DbContext
{
    private readonly ContextSource _contexts;

    internal RocketMQInbox(ContextSource contexts) => _contexts = contexts;

    /// <summary>Removes the key of one message, so that the group no longer skips that message.</summary>
    /// <param name="group">The consumer group without its namespace.</param>
    /// <param name="key">The message's id, or the key that the function passed to <c>UseInbox</c> returns for it.</param>
    /// <returns>True if the inbox contained the key.</returns>
    /// <exception cref="ArgumentException">The group or the key is null or empty.</exception>
    public async Task<bool> ForgetAsync(string group, string key, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(group);
        ArgumentException.ThrowIfNullOrEmpty(key);
        List<string> ids = [InboxKeys.IdOf(group, key)];
        return await _contexts.RunAsync(db => InboxKeys.DeleteAsync(db, ids, cancellationToken)).ConfigureAwait(false) > 0;
    }

    /// <summary>Removes the keys of all messages that a group has handled at or after a time.</summary>
    /// <param name="group">The consumer group without its namespace.</param>
    /// <param name="since">The inbox compares it with the time at which it handled a message, not at which the message was sent.</param>
    /// <returns>The number of removed keys.</returns>
    /// <exception cref="ArgumentException">The group is null or empty.</exception>
    public async Task<long> ForgetSinceAsync(string group, DateTimeOffset since, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(group);
        var (sinceMs, after, removed) = (since.ToUnixTimeMilliseconds(), "", 0L);
        while (true)
        {
            var page = await _contexts.RunAsync(db => db.Rows<InboxRow>()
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
