using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.ValueGeneration;
using RocketAspire.Client.Messages;
using static Microsoft.EntityFrameworkCore.RocketMQModelBuilderExtensions;

namespace RocketAspire.EntityFrameworkCore.Tables;

/// <summary>Refuses the conventions of an application with which the tables can't work. Each refusal names the line to change.</summary>
internal static class ModelCheck
{
    // A column for headers or bodies with a lower limit wouldn't hold ordinary messages.
    private const int LeastContentLength = 1024;

    /// <exception cref="InvalidOperationException">The model lacks the tables.</exception>
    public static void HasTables(DbContext db)
    {
        if (db.Model.FindEntityType(typeof(OutboxRow)) is not null) return;
        throw new InvalidOperationException(
            $"the model of {db.GetType().Name} lacks the tables of the outbox and the inbox: call modelBuilder.AddRocketMQTables() in "
            + "its OnModelCreating, and add a migration");
    }

    /// <exception cref="InvalidOperationException">The outbox can't work with this model.</exception>
    public static void Outbox(DbContext db)
    {
        if (!NeedsCheck(db)) return;
        CheckIds(db);
        CheckLengths(
            db,
            new(typeof(OutboxRow), nameof(OutboxRow.Headers), LeastContentLength, IsUnlimited: true),
            new(typeof(OutboxRow), nameof(OutboxRow.Body), LeastContentLength, IsUnlimited: true),
            new(typeof(OutboxRow), nameof(OutboxRow.Connection), MaxConnectionLength),
            new(typeof(OutboxRow), nameof(OutboxRow.MessageId), MessageRules.MaxIdLength),
            new(typeof(OutboxRow), nameof(OutboxRow.Topic), MaxNameLength),
            new(typeof(OutboxRow), nameof(OutboxRow.Error), MaxTextLength),
            new(typeof(OutboxLeaseRow), nameof(OutboxLeaseRow.Connection), MaxConnectionLength),
            new(typeof(OutboxLeaseRow), nameof(OutboxLeaseRow.Owner), HashLength));
        CheckAddedColumns<OutboxLeaseRow>(db);
    }

    /// <exception cref="InvalidOperationException">The inbox can't work with this model.</exception>
    public static void Inbox(DbContext db)
    {
        if (!NeedsCheck(db)) return;
        CheckLengths(db, new NeededLength(typeof(InboxRow), nameof(InboxRow.Id), HashLength));
        CheckAddedColumns<InboxRow>(db);
    }

    /// <summary>MySQL would cut a longer value, unless its mode is strict.</summary>
    /// <exception cref="InvalidOperationException">The model limits a column to less than the message needs.</exception>
    public static void Fits(DbContext db, OutboxRow row) => CheckLengths(
        db,
        new(typeof(OutboxRow), nameof(OutboxRow.Headers), row.Headers.Length, IsUnlimited: true),
        new(typeof(OutboxRow), nameof(OutboxRow.Body), row.Body.Length, IsUnlimited: true));

    /// <summary>Returns the length that the database allows in a column.</summary>
    public static int LimitOf(DbContext db, Type row, string property)
    {
        if (Providers.IsSqlite(db) || Providers.IsInMemory(db)) return int.MaxValue;
        var size = db.Model.FindEntityType(row)!.GetProperty(property).GetRelationalTypeMapping().Size;
        return size > 0 ? size.Value : int.MaxValue;
    }

    private static bool NeedsCheck(DbContext db)
    {
        if (db.Database.IsRelational()) return true;
        if (Providers.IsInMemory(db)) return false;
        throw new InvalidOperationException(
            $"{db.GetType().Name} uses {db.Database.ProviderName}, but the outbox and the inbox need a relational database");
    }

    private static void CheckLengths(DbContext db, params NeededLength[] columns)
    {
        if (Array.FindAll(columns, one => LimitOf(db, one.Row, one.Property) < one.Length) is not [var first, ..] tooShort) return;
        var lines = tooShort.Select(static one =>
            $"{LineFor(one.Row, one.Property)}.HasMaxLength({(one.IsUnlimited ? -1 : one.Length)}).HasColumnType(null);");
        throw new InvalidOperationException(
            $"the model of {db.GetType().Name} limits {first.Row.Name}.{first.Property} to a length of "
            + $"{LimitOf(db, first.Row, first.Property)}, which is too short: end OnModelCreating with these lines, and add a migration"
            + Environment.NewLine + string.Join(Environment.NewLine, lines));
    }

    /// <summary>The ids order the messages of a key, so the database must count them up.</summary>
    private static void CheckIds(DbContext db)
    {
        var rows = db.Model.FindEntityType(typeof(OutboxRow))!;
        var (id, context) = (rows.GetProperty(nameof(OutboxRow.Id)), db.GetType().Name);
        var isCounted = id.ValueGenerated == ValueGenerated.OnAdd && id.IsPrimaryKey()
            && (rows.FindPrimaryKey()!.Properties.Count == 1 || !Providers.IsSqlite(db));
        if (!isCounted)
        {
            throw new InvalidOperationException(
                $"in the model of {context}, the database doesn't generate the ids of the outbox: call AddRocketMQTables() after the code "
                + $"that configures all keys, or let that code skip the types that derive from {nameof(RocketMQRow)}");
        }

        if (db.GetService<IValueGeneratorSelector>().TrySelect(id, rows, out var ids) && ids is { GeneratesTemporaryValues: false })
        {
            throw new InvalidOperationException(
                $"the model of {context} takes the outbox's ids from a generator or from blocks, which would change the order of "
                + "messages: call UseHiLo or HasValueGenerator for the keys of your own entities instead of the whole model");
        }
    }

    /// <summary>No request supplies values for these rows.</summary>
    private static void CheckAddedColumns<T>(DbContext db)
    {
        foreach (var column in AddedColumns.Of(db.Model.FindEntityType(typeof(T))!))
        {
            if (!column.IsForeignKey() && AddedColumns.ValueOf(column) is not null && !NeedsDistinctValues(column)) continue;
            throw new InvalidOperationException(
                $"the model of {db.GetType().Name} adds the required column {column.Name} to {typeof(T).Name}, whose rows have no value "
                + $"for it: let the code that adds it skip the types that derive from {nameof(RocketMQRow)}, or end OnModelCreating with "
                + $"{LineFor(typeof(T), column.Name)}.IsRequired(false); then add a migration");
        }
    }

    private static bool NeedsDistinctValues(IProperty column) =>
        column.ClrType != typeof(Guid)
        && column.GetContainingIndexes().Any(static index => index.IsUnique && index.Properties.All(static one => one.IsShadowProperty()));

    private static string LineFor(Type row, string property) => $"modelBuilder.Entity<{row.FullName}>().Property(\"{property}\")";

    /// <param name="IsUnlimited">The column has no limit unless the application sets one.</param>
    private sealed record NeededLength(Type Row, string Property, int Length, bool IsUnlimited = false);
}
