using Microsoft.EntityFrameworkCore.Metadata.Builders;
using RocketAspire.Client.Messages;
using RocketAspire.EntityFrameworkCore.Inbox;
using RocketAspire.EntityFrameworkCore.Tables;

namespace Microsoft.EntityFrameworkCore;

/// <summary>Adds the tables of the outbox and the inbox to a model.</summary>
public static class RocketMQModelBuilderExtensions
{
    internal const int MaxConnectionLength = 100;
    internal const int MaxNameLength = 255;
    internal const int MaxTextLength = 512;
    internal const int HashLength = 32;

    /// <summary>Adds the tables RocketMQOutbox, RocketMQOutboxLease and RocketMQInbox to the model. Create them with a migration.</summary>
    /// <param name="prefix">The start of the tables' names. Two contexts on one database need different prefixes or schemas.</param>
    /// <param name="schema">The schema of the tables. The default is the model's default schema.</param>
    /// <param name="excludeFromMigrations">Pass true to share tables that the migrations of another context create.</param>
    public static ModelBuilder AddRocketMQTables(
        this ModelBuilder modelBuilder, string prefix = "RocketMQ", string? schema = null, bool excludeFromMigrations = false)
    {
        ArgumentNullException.ThrowIfNull(modelBuilder);
        ArgumentNullException.ThrowIfNull(prefix);
        UnsavedContexts.WatchHandlers();
        var outbox = Table<OutboxRow>("Outbox");
        outbox.HasKey(static row => row.Id);
        outbox.Property(static row => row.Id).ValueGeneratedOnAdd();
        outbox.HasIndex(static row => new { row.Connection, row.HeldKey, row.Id });
        outbox.Property(static row => row.Connection).HasMaxLength(MaxConnectionLength);
        outbox.Property(static row => row.MessageId).HasMaxLength(MessageRules.MaxIdLength);
        outbox.Property(static row => row.Topic).HasMaxLength(MaxNameLength);
        outbox.Property(static row => row.Error).HasMaxLength(MaxTextLength);
        // A convention of the application may limit all strings or arrays.
        outbox.Property(static row => row.Headers).Metadata.SetMaxLength(null);
        outbox.Property(static row => row.Body).Metadata.SetMaxLength(null);

        var lease = Table<OutboxLeaseRow>("OutboxLease");
        lease.HasKey(static row => row.Connection);
        lease.Property(static row => row.Connection).HasMaxLength(MaxConnectionLength);
        lease.Property(static row => row.Owner).HasMaxLength(HashLength);

        var inbox = Table<InboxRow>("Inbox");
        inbox.HasKey(static row => row.Id);
        inbox.HasIndex(static row => row.ExpiresAtMs);
        inbox.Property(static row => row.Id).HasMaxLength(HashLength);
        inbox.Property(static row => row.ConsumerGroup).HasMaxLength(MaxNameLength);
        inbox.Property(static row => row.MessageKey).HasMaxLength(MaxTextLength);
        return modelBuilder;

        // EF's change-tracking proxies demand notifications, and added columns with defaults need original values.
        EntityTypeBuilder<T> Table<T>(string name)
            where T : class => modelBuilder.Entity<T>()
            .ToTable(prefix + name, schema, table => table.ExcludeFromMigrations(excludeFromMigrations))
            .HasChangeTrackingStrategy(ChangeTrackingStrategy.ChangingAndChangedNotificationsWithOriginalValues);
    }
}
