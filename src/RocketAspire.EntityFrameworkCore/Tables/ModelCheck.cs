using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.EntityFrameworkCore.ValueGeneration;
using RocketAspire.Client.Messages;
using static Microsoft.EntityFrameworkCore.RocketMQModelBuilderExtensions;

namespace RocketAspire.EntityFrameworkCore.Tables;

/// <summary>Refuses conventions with which the tables can't work, and warns of those that can fail. Each text names the remedy.</summary>
/// <remarks>It refuses ids that are allocated in blocks (<c>UseHiLo</c>), and columns that are too short for a hash.</remarks>
internal static class ModelCheck
{
    // A column for headers or bodies with a lower limit wouldn't hold ordinary messages.
    private const int LeastContentLength = 1024;

    public static void HasTables(DbContext db)
    {
        if (db.Model.FindEntityType(typeof(OutboxRow)) is not null) return;
        throw new InvalidOperationException(
            $"the model of {db.GetType().Name} lacks the tables of the outbox and the inbox: call modelBuilder.AddRocketMQTables() in "
            + "its OnModelCreating, and add a migration");
    }

    public static List<string> Outbox(DbContext db)
    {
        if (!NeedsCheck(db)) return [];
        var owner = new NeededLength(typeof(OutboxLeaseRow), nameof(OutboxLeaseRow.Owner), HashLength);
        var tooShort = WhyTooShort(
            db,
            new(typeof(OutboxRow), nameof(OutboxRow.Headers), LeastContentLength, IsUnlimited: true),
            new(typeof(OutboxRow), nameof(OutboxRow.Body), LeastContentLength, IsUnlimited: true),
            new(typeof(OutboxRow), nameof(OutboxRow.Connection), MaxConnectionLength),
            new(typeof(OutboxRow), nameof(OutboxRow.MessageId), MessageRules.MaxIdLength),
            new(typeof(OutboxRow), nameof(OutboxRow.Topic), MaxNameLength),
            new(typeof(OutboxLeaseRow), nameof(OutboxLeaseRow.Connection), MaxConnectionLength),
            owner);
        // No relay could take the lease.
        if (WhyTooShort(db, owner) is not null) throw new InvalidOperationException(tooShort);
        string?[] warnings = [WhyIdsMayFail(db), tooShort, WhyInsertsMayFail<OutboxLeaseRow>(db)];
        return [.. warnings.OfType<string>()];
    }

    /// <returns>The warning; null: none.</returns>
    public static string? Inbox(DbContext db)
    {
        if (!NeedsCheck(db)) return null;
        var tooShort = WhyTooShort(db, new NeededLength(typeof(InboxRow), nameof(InboxRow.Id), HashLength));
        return tooShort is null ? WhyInsertsMayFail<InboxRow>(db) : throw new InvalidOperationException(tooShort);
    }

    /// <summary>MySQL would cut a longer value, unless its mode is strict.</summary>
    /// <exception cref="InvalidOperationException">The model limits a column to less than the message needs.</exception>
    public static void Fits(DbContext db, OutboxRow row)
    {
        var tooShort = WhyTooShort(
            db,
            new(typeof(OutboxRow), nameof(OutboxRow.Headers), row.Headers.Length, IsUnlimited: true),
            new(typeof(OutboxRow), nameof(OutboxRow.Body), row.Body.Length, IsUnlimited: true),
            new(typeof(OutboxRow), nameof(OutboxRow.Connection), row.Connection.Length),
            new(typeof(OutboxRow), nameof(OutboxRow.MessageId), row.MessageId.Length),
            new(typeof(OutboxRow), nameof(OutboxRow.Topic), row.Topic.Length));
        if (tooShort is not null) throw new InvalidOperationException(tooShort);
    }

    /// <summary>Returns as much of a text for operators as its column holds.</summary>
    public static string Cut<T>(DbContext db, string property, string text)
    {
        var limit = LimitOf(db, typeof(T), property);
        return text.Length <= limit ? text : text[..(char.IsHighSurrogate(text[limit - 1]) ? limit - 1 : limit)];
    }

    public static int LimitOf(DbContext db, Type row, string property)
    {
        var size = db.Model.FindEntityType(row)!.GetProperty(property).FindTypeMapping() is RelationalTypeMapping column ? column.Size : 0;
        return size > 0 && !Providers.IsSqlite(db) ? size.Value : int.MaxValue;
    }

    private static bool NeedsCheck(DbContext db)
    {
        if (db.Database.IsRelational()) return true;
        if (Providers.IsInMemory(db)) return false;
        throw new InvalidOperationException(
            $"{db.GetType().Name} uses {db.Database.ProviderName}, but the outbox and the inbox need a relational database");
    }

    private static string? WhyTooShort(DbContext db, params NeededLength[] columns)
    {
        if (Array.FindAll(columns, one => LimitOf(db, one.Row, one.Property) < one.Length) is not [var first, ..] tooShort) return null;
        var lines = tooShort.Select(static one =>
            $"{LineFor(one.Row, one.Property)}.HasMaxLength({(one.IsUnlimited ? -1 : one.Length)}).HasColumnType(null);");
        return $"the model of {db.GetType().Name} limits {first.Row.Name}.{first.Property} to a length of "
            + $"{LimitOf(db, first.Row, first.Property)}, which is too short: end OnModelCreating with these lines, and add a migration"
            + Environment.NewLine + string.Join(Environment.NewLine, lines);
    }

    /// <summary>The ids order the messages of a key, so they must count up. An interceptor of the application may supply them.</summary>
    private static string? WhyIdsMayFail(DbContext db)
    {
        var rows = db.Model.FindEntityType(typeof(OutboxRow))!;
        var (id, context) = (rows.GetProperty(nameof(OutboxRow.Id)), db.GetType().Name);
        if (db.GetService<IValueGeneratorSelector>().TrySelect(id, rows, out var ids) && ids is { GeneratesTemporaryValues: false })
        {
            throw new InvalidOperationException(
                $"the model of {context} takes the outbox's ids from a generator or from blocks, which would change the order of "
                + "messages: call UseHiLo or HasValueGenerator for the keys of your own entities instead of the whole model");
        }

        var isCounted = id.ValueGenerated == ValueGenerated.OnAdd && id.IsPrimaryKey()
            && (rows.FindPrimaryKey()!.Properties.Count == 1 || !Providers.IsSqlite(db));
        if (isCounted) return null;
        return $"in the model of {context}, the database doesn't generate the ids of the outbox: call AddRocketMQTables() after the code "
            + $"that configures all keys, or let that code skip the types that derive from {nameof(RocketMQRow)}";
    }

    /// <summary>No request supplies values for these rows.</summary>
    private static string? WhyInsertsMayFail<T>(DbContext db)
    {
        if (AddedColumns.FindWithoutValue(db.Model.FindEntityType(typeof(T))!) is not { } column) return null;
        return $"the model of {db.GetType().Name} adds the required column {column.Name} to {typeof(T).Name}, which your SaveChanges must "
            + $"fill outside a request: let the code that adds it skip the types that derive from {nameof(RocketMQRow)}, or end "
            + $"OnModelCreating with {LineFor(typeof(T), column.Name)}.IsRequired(false); then add a migration";
    }

    private static string LineFor(Type row, string property) => $"modelBuilder.Entity<{row.FullName}>().Property(\"{property}\")";

    /// <param name="IsUnlimited">The column has no limit unless the application sets one.</param>
    private sealed record NeededLength(Type Row, string Property, int Length, bool IsUnlimited = false);
}
