using Microsoft.EntityFrameworkCore;
using RocketAspire.EntityFrameworkCore.Tests.Support;

namespace RocketAspire.EntityFrameworkCore.Tests.Laws;

/// <summary>Programs that the outbox refuses. With its remedy, each one stores order 1 and its message.</summary>
internal static class RefusedPrograms
{
    public static readonly Dictionary<string, Func<ShopDb, bool, Task>> ByRemedy = new()
    {
        ["call SaveChanges after Publish and before the commit"] = CommitWithChangesAsync,
        ["call ChangeTracker.Clear() and make"] = SaveAfterRollbackAsync,
        ["publish it after the rollback"] = SaveFallbackAsync,
        ["call Publish after you begin"] = PublishBeforeTransactionAsync,
        ["to a savepoint that precedes Publish"] = ClearInTransactionAsync,
        ["call SaveChanges before you create a savepoint"] = CrossSavepointAsync,
        ["call ChangeTracker.Clear(), and make the changes again"] = DetachAfterFailureAsync,
        ["after a rollback, also to a savepoint"] = RepeatAfterOuterSavepointAsync,
    };

    private static async Task CommitWithChangesAsync(ShopDb db, bool isCured)
    {
        await using var transaction = await db.Database.BeginTransactionAsync();
        db.Add(new Order(1));
        await db.SaveChangesAsync();
        db.Publish(new OrderPlaced(1));
        db.Add(new Parcel(0, 1));
        if (isCured) await db.SaveChangesAsync();
        await transaction.CommitAsync();
    }

    private static async Task SaveAfterRollbackAsync(ShopDb db, bool isCured)
    {
        await using var transaction = await db.Database.BeginTransactionAsync();
        await db.InsertOrderAsync(2);
        db.Add(new Parcel(0, 2));
        db.Publish(new OrderPlaced(2));
        await transaction.RollbackAsync();
        if (isCured) db.ChangeTracker.Clear();
        Place(db, 1);
        await db.SaveChangesAsync();
    }

    private static async Task SaveFallbackAsync(ShopDb db, bool isCured)
    {
        await using var transaction = await db.Database.BeginTransactionAsync();
        db.Publish(new OrderPlaced(1));
        await transaction.RollbackAsync();
        if (isCured) db.Publish(new OrderPlaced(1));
        db.Add(new Order(1));
        await db.SaveChangesAsync();
    }

    private static async Task PublishBeforeTransactionAsync(ShopDb db, bool isCured)
    {
        if (!isCured) Place(db, 1);
        await using var transaction = await db.Database.BeginTransactionAsync();
        if (isCured) Place(db, 1);
        await db.SaveChangesAsync();
        await transaction.CommitAsync();
    }

    private static async Task ClearInTransactionAsync(ShopDb db, bool isCured)
    {
        await using var transaction = await db.Database.BeginTransactionAsync();
        await DapperSnippets.PackAsync(db, 1);
        db.Publish(new OrderPlaced(1));
        await transaction.CreateSavepointAsync("second");
        await DapperSnippets.PackAsync(db, 2);
        db.Publish(new OrderPlaced(2));
        db.ChangeTracker.Clear();
        if (isCured) await transaction.RollbackToSavepointAsync("second");
        await transaction.CommitAsync();
    }

    private static async Task CrossSavepointAsync(ShopDb db, bool isCured)
    {
        await using var transaction = await db.Database.BeginTransactionAsync();
        Place(db, 1);
        if (isCured) await db.SaveChangesAsync();
        await transaction.CreateSavepointAsync("second");
        Place(db, 2);
        await db.SaveChangesAsync();
        await transaction.RollbackToSavepointAsync("second");
        await transaction.CommitAsync();
    }

    private static async Task DetachAfterFailureAsync(ShopDb db, bool isCured)
    {
        var wrong = db.Remove(new Order(2));
        db.Publish(new OrderPlaced(2));
        await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => db.SaveChangesAsync());
        wrong.State = EntityState.Detached;
        if (isCured) db.ChangeTracker.Clear();
        Place(db, 1);
        await db.SaveChangesAsync();
    }

    private static async Task RepeatAfterOuterSavepointAsync(ShopDb db, bool isCured)
    {
        await using var transaction = await db.Database.BeginTransactionAsync();
        await transaction.CreateSavepointAsync("first");
        db.Add(new Order(1));
        await db.SaveChangesAsync();
        await transaction.CreateSavepointAsync("second");
        await transaction.RollbackToSavepointAsync("first");
        if (isCured) db.ChangeTracker.Clear();
        if (await db.Orders.FindAsync(1) is null) db.Add(new Order(1));
        db.Publish(new OrderPlaced(1));
        await db.SaveChangesAsync();
        await transaction.CommitAsync();
    }

    private static void Place(ShopDb db, int id)
    {
        db.Add(new Order(id));
        db.Publish(new OrderPlaced(id));
    }
}
