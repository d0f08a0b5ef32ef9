using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.Client.Common;
using RocketAspire.Client.Messages;
using RocketAspire.EntityFrameworkCore.Outbox;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Publishing;

internal static class ContextOutboxes
{
    private static readonly UniqueKeyGenerator Ids = new(TimeProvider.System);

    /// <param name="connection">Null: the outbox without a key, or else the only one.</param>
    /// <returns>Null: no application has made the context, so a relay must adopt its messages.</returns>
    public static OutboxTarget? Find(DbContext db, string? connection)
    {
        ArgumentNullException.ThrowIfNull(db);
        ModelCheck.HasTables(db);
        var targets = TargetsOf(db);
        if (targets.Length == 0) return null;
        var found = connection is not null
            ? Array.Find(targets, target => target.Connection.Equals(connection, StringComparison.OrdinalIgnoreCase))
            : Array.Find(targets, static target => target.IsDefault);
        return found ?? throw new InvalidOperationException(
            $"{targets[0].Contexts.Name} has no {(connection is null ? "default outbox" : $"outbox for {connection}")}: call PublishTo "
            + $"with one of {string.Join(", ", targets.Select(static target => target.Connection))}");
    }

    /// <returns>The id of the message that the context will save.</returns>
    public static string Add(DbContext db, OutboxTarget? target, string? connection, RocketMQMessage message)
    {
        target?.ChooseStore(db);
        var row = target?.RowOf(message) ?? UnassignedRowOf(message, connection);
        ModelCheck.Fits(db, row);
        return WatchedContext.Of(db).Publish(target, row);
    }

    private static OutboxTarget[] TargetsOf(DbContext db)
    {
        var options = db.GetService<IDbContextOptions>();
        if (options.FindExtension<OutboxExtension>() is { } extension) return extension.Targets;
        // A test may have removed the registration that extends the options.
        if (options.FindExtension<CoreOptionsExtension>()?.ApplicationServiceProvider is not { } services) return [];
        var (targets, name) = (OutboxRegistration.TargetsOf(services, db.GetType()), db.GetType().Name);
        if (targets.Length > 0 || services.GetService<IHostEnvironment>() is null) return targets;
        throw new InvalidOperationException($"{name} has no outbox: call builder.AddRocketMQOutbox<{name}>(\"CONNECTION\")");
    }

    private static OutboxRow UnassignedRowOf(RocketMQMessage message, string? connection)
    {
        MessageRules.CheckForProducer(message, int.MaxValue);
        return OutboxCodec.Write(message, message.MessageId ?? Ids.Next(), UnassignedRows.NameFor(connection), SystemClock.Current);
    }
}
