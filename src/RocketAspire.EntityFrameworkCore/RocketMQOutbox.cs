using Microsoft.EntityFrameworkCore;
using RocketAspire.EntityFrameworkCore.Outbox;

namespace RocketAspire.EntityFrameworkCore;

/// <summary>
/// Reports the unsent messages of a context's outbox, and retries or discards failed ones. It covers the messages of all instances of the
/// service. <c>AddRocketMQOutbox</c> registers it as a singleton.
/// </summary>
public sealed class RocketMQOutbox<TContext>
    where TContext : DbContext
{
    private readonly OutboxTarget _target;

    internal RocketMQOutbox(OutboxTarget target) => _target = target;

    /// <summary>Queries the database for the number and age of the committed messages that are still unsent.</summary>
    public Task<RocketMQOutboxStatus> GetStatusAsync(CancellationToken cancellationToken = default) =>
        _target.Store.GetStatusAsync(cancellationToken);

    /// <summary>Returns the oldest messages whose last send failed. Later messages with the same sharding key wait for them.</summary>
    /// <param name="limit">The most messages to return, from 1 to 1,000.</param>
    /// <exception cref="ArgumentOutOfRangeException">The limit is outside that range.</exception>
    public Task<IReadOnlyList<RocketMQOutboxFailure>> GetFailuresAsync(int limit = 100, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, 1000);
        return _target.Store.GetFailuresAsync(limit, cancellationToken);
    }

    /// <summary>Makes the relay send a failed message again now, instead of after its retry delay.</summary>
    /// <param name="id">The <see cref="RocketMQOutboxFailure.Id"/> that <see cref="GetFailuresAsync"/> has returned.</param>
    /// <returns>False if the outbox has no failed message with this id.</returns>
    public Task<bool> RetryAsync(long id, CancellationToken cancellationToken = default) =>
        ThenWakeAsync(_target.Store.RetryAsync(id, cancellationToken));

    /// <summary>
    /// Deletes a failed message for good, so that the relay sends the later messages with its sharding key. If a send of the message is
    /// under way, it can still arrive.
    /// </summary>
    /// <inheritdoc cref="RetryAsync"/>
    public Task<bool> DiscardAsync(long id, CancellationToken cancellationToken = default) =>
        ThenWakeAsync(_target.Store.DiscardAsync(id, cancellationToken));

    private async Task<bool> ThenWakeAsync(Task<bool> change)
    {
        var isFound = await change.ConfigureAwait(false);
        if (isFound) _target.Signal.Set(forHeldRows: true);
        return isFound;
    }
}

/// <summary>The number and age of the unsent messages in an outbox.</summary>
/// <param name="Pending">The number of messages that no broker has acknowledged, including those with too long a delay.</param>
/// <param name="Failed">The number of pending messages whose last send failed.</param>
/// <param name="Refused">The number of failed messages that retrying alone can't deliver, for example without a permission.</param>
/// <param name="OldestAge">
/// The time since the oldest pending message was published. It is zero for an empty outbox. A message whose delay brokers don't take yet
/// counts from its time of delivery.
/// </param>
public sealed record RocketMQOutboxStatus(long Pending, long Failed, long Refused, TimeSpan OldestAge);

/// <summary>A message whose last send failed.</summary>
/// <param name="Id">The id of its row, which <c>RetryAsync</c> and <c>DiscardAsync</c> take.</param>
/// <param name="Attempts">The number of failed sends.</param>
/// <param name="Error">The reason of the last failure.</param>
/// <param name="IsRefused">Whether each send will fail until you change a setting or a permission, unlike after an outage.</param>
public sealed record RocketMQOutboxFailure(
    long Id, string MessageId, string Topic, string? ShardingKey, DateTimeOffset PublishedAt, int Attempts, string Error, bool IsRefused);
