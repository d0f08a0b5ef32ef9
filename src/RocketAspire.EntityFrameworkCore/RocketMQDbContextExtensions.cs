using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Outbox;
using RocketAspire.EntityFrameworkCore.Publishing;
using RocketAspire.EntityFrameworkCore.Tables;

namespace Microsoft.EntityFrameworkCore;

/// <summary>Adds messages to the outbox of a context, which saves them with its other changes.</summary>
public static class RocketMQDbContextExtensions
{
    /// <summary>
    /// Adds a message with the topic and tag of the payload's <see cref="RocketMQTopicAttribute"/>. The next save or commit stores it, and
    /// the relay then sends it.
    /// </summary>
    /// <remarks>
    /// A commit through EF stores the message if nothing else is unsaved. Otherwise it throws. Call <c>SaveChanges</c> before you
    /// complete a <c>TransactionScope</c> or commit a <c>DbTransaction</c> directly.
    /// </remarks>
    /// <param name="payload">It is serialized now, so it can't contain a key that the database generates later.</param>
    /// <param name="shardingKey">The relay sends the messages of one topic and key in order. Default: no order.</param>
    /// <param name="delay">The time from now until consumers get the message. It may exceed the brokers' limit. Default: none.</param>
    /// <returns>The id with which the relay sends the message.</returns>
    /// <exception cref="ArgumentException">
    /// The payload is null, its type has no <see cref="RocketMQTopicAttribute"/>, it is a message with another sharding key or delay, or
    /// brokers don't accept such a message.
    /// </exception>
    /// <inheritdoc cref="Publish(DbContext, RocketMQMessage)" path="/exception[2]"/>
    public static string Publish<T>(this DbContext db, T payload, string? shardingKey = null, TimeSpan? delay = null) =>
        Add(db, null, payload, shardingKey, delay);

    /// <summary>Adds a message to the change tracker. The next save or commit stores it, and the relay then sends it.</summary>
    /// <remarks>
    /// A commit through EF stores the message if nothing else is unsaved. Otherwise it throws. Call <c>SaveChanges</c> before you
    /// complete a <c>TransactionScope</c> or commit a <c>DbTransaction</c> directly.
    /// </remarks>
    /// <returns>The id with which the relay sends the message.</returns>
    /// <exception cref="ArgumentException">Brokers don't accept such a message.</exception>
    /// <exception cref="InvalidOperationException">
    /// The application has no outbox for the context, the model lacks the tables, or the context still tracks entities that a failed
    /// transaction has saved.
    /// </exception>
    public static string Publish(this DbContext db, RocketMQMessage message) => db.Publish(message, null);

    /// <summary>Adds a payload or a <see cref="RocketMQMessage"/> for the cluster of <c>AddKeyedRocketMQOutbox</c>.</summary>
    /// <param name="name">The name that was passed to <c>AddKeyedRocketMQOutbox</c>.</param>
    /// <inheritdoc cref="Publish{T}(DbContext, T, string?, TimeSpan?)"/>
    public static string PublishTo<T>(this DbContext db, string name, T payload, string? shardingKey = null, TimeSpan? delay = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        return Add(db, name, payload, shardingKey, delay);
    }

    /// <summary>
    /// Returns the messages in the outbox's table in the order in which they were saved, so that a test can check what was published. A
    /// relay deletes each message that it has sent, unless the database is in memory.
    /// </summary>
    /// <exception cref="InvalidOperationException">The model lacks the tables.</exception>
    public static async Task<IReadOnlyList<RocketMQReceivedMessage>> GetOutboxMessagesAsync(
        this DbContext db, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(db);
        ModelCheck.HasTables(db);
        var rows = await db.Rows<OutboxRow>().OrderBy(static row => row.Id)
            .Select(static row => new { row.MessageId, row.Topic, row.Headers, row.Body })
            .ToListAsync(cancellationToken).ConfigureAwait(false);
        return rows.ConvertAll(static row =>
            RocketMQReceivedMessage.Create(OutboxCodec.Read(row.MessageId, row.Topic, row.Headers, row.Body)));
    }

    private static string Add<T>(DbContext db, string? connection, T payload, string? shardingKey, TimeSpan? delay)
    {
        var target = ContextOutboxes.Find(db, connection);
        var message = payload as RocketMQMessage ?? target?.Producer.CreateMessage(payload)
            ?? RocketMQMessage.Of(RocketMQProducerExtensions.TopicOf(payload), payload);
        if (shardingKey is not null && message.ShardingKey is { } own && own != shardingKey)
            throw new ArgumentException($"the message already has the sharding key '{own}': pass only one", nameof(shardingKey));
        if (delay is not null && message.DeliverAfter is { } other && other != delay)
            throw new ArgumentException($"the message already has a delay of {other}: pass only one", nameof(delay));
        if (delay is not null) message = message with { DeliverAfter = delay };
        var id = ContextOutboxes.Add(db, target, connection, shardingKey is null ? message : message with { ShardingKey = shardingKey });
        ClientScope.Current?.Publishing(id, message);
        return id;
    }
}
