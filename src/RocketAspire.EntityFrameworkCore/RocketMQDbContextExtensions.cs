using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Outbox;

namespace Microsoft.EntityFrameworkCore;

/// <summary>Adds messages to the outbox of a context, which saves them with its other changes.</summary>
public static class RocketMQDbContextExtensions
{
    /// <summary>Adds a payload with the topic and tag of its type's <see cref="RocketMQTopicAttribute"/>.</summary>
    /// <param name="payload">The producer's serializer writes it now, so it can't contain a key that the database generates later.</param>
    /// <param name="shardingKey">Messages of one topic with the same key leave in order; null: no order.</param>
    /// <inheritdoc cref="Publish(DbContext, RocketMQMessage)"/>
    public static string Publish<T>(this DbContext db, T payload, string? shardingKey = null) =>
        Add(db, OutboxInterceptor.Of(db).Find(null), payload, shardingKey);

    /// <summary>Adds a message.</summary>
    /// <returns>The id that the message has in every attempt.</returns>
    /// <exception cref="ArgumentException">Brokers don't accept such a message.</exception>
    /// <exception cref="InvalidOperationException">
    /// The context has no outbox, its model lacks the tables, or it still tracks what a failed transaction has saved.
    /// </exception>
    public static string Publish(this DbContext db, RocketMQMessage message) => db.Publish(message, null);

    /// <summary>Adds a payload or a <see cref="RocketMQMessage"/> for the cluster of <c>AddKeyedRocketMQOutbox</c>.</summary>
    /// <param name="name">The connection's name.</param>
    /// <inheritdoc cref="Publish{T}(DbContext, T, string?)"/>
    public static string PublishTo<T>(this DbContext db, string name, T payload, string? shardingKey = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        return Add(db, OutboxInterceptor.Of(db).Find(name), payload, shardingKey);
    }

    private static string Add<T>(DbContext db, OutboxTarget target, T payload, string? shardingKey)
    {
        var message = payload as RocketMQMessage ?? target.Producer.CreateMessage(payload);
        if (shardingKey is not null && message.ShardingKey is { } own && own != shardingKey)
            throw new ArgumentException($"the message already has the sharding key '{own}': pass only one", nameof(shardingKey));
        var row = target.RowOf(shardingKey is null ? message : message with { ShardingKey = shardingKey });
        var id = PublishedRows.Add(db, target, row);
        ClientScope.Current?.Publishing(id, message);
        return id;
    }
}
