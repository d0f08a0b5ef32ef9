using Microsoft.EntityFrameworkCore;
using RocketAspire.EntityFrameworkCore.Outbox;

namespace RocketAspire.EntityFrameworkCore;

/// <summary>Shows and repairs the outbox of a context, for all instances of the service. A singleton service.</summary>
public sealed class RocketMQOutbox<TContext>
    where TContext : DbContext
{
    private readonly OutboxTarget _target;

    internal RocketMQOutbox(OutboxTarget target) => _target = target;

    /// <summary>Counts the committed messages that no broker has acknowledged.</summary>
    public Task<RocketMQOutboxStatus> GetStatusAsync(CancellationToken cancellationToken = default) =>
        _target.Store.GetStatusAsync(cancellationToken);

    /// <summary>Returns the oldest messages whose last send failed. The later messages of their keys wait for them.</summary>
    /// <param name="limit">From 1 to 1,000.</param>
    public Task<IReadOnlyList<RocketMQOutboxFailure>> GetFailuresAsync(int limit = 100, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, 1000);
        return _target.Store.GetFailuresAsync(limit, cancellationToken);
    }

    /// <summary>Ends the delay of a failed message, so that a relay sends it again now.</summary>
    /// <param name="id">The <see cref="RocketMQOutboxFailure.Id"/>.</param>
    /// <returns>False: the outbox has no such failed message.</returns>
    public Task<bool> RetryAsync(long id, CancellationToken cancellationToken = default) =>
        ThenWakeAsync(_target.Store.RetryAsync(id, cancellationToken));

    /// <summary>Deletes a failed message, so that the later messages of its key leave. A send that has begun can still arrive.</summary>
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

/// <summary>The backlog of an outbox.</summary>
/// <param name="Pending">All messages that no broker has acknowledged.</param>
/// <param name="Failed">Those whose last send failed.</param>
/// <param name="Refused">Those failed ones whose cause won't pass by itself.</param>
/// <param name="OldestAge">The time since the oldest one was published; zero for an empty outbox.</param>
public sealed record RocketMQOutboxStatus(long Pending, long Failed, long Refused, TimeSpan OldestAge);

/// <summary>A message whose last send failed.</summary>
/// <param name="Id">The id of its row.</param>
/// <param name="Attempts">The number of failed sends.</param>
/// <param name="Error">The reason of the last failure.</param>
/// <param name="IsRefused">True: each send fails until a setting or a permission changes. False: the cause can pass.</param>
public sealed record RocketMQOutboxFailure(
    long Id, string MessageId, string Topic, string? ShardingKey, DateTimeOffset PublishedAt, int Attempts, string Error, bool IsRefused);
