using Dapper;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using RocketAspire.EntityFrameworkCore.Tables;
using RocketAspire.EntityFrameworkCore.Tests.Support;

namespace RocketAspire.EntityFrameworkCore.Tests;

/// <summary>The manual's recipe for Dapper, which a test runs on each database.</summary>
internal static class DapperSnippets
{
    public static async Task PlaceAsync(ShopDb db, int id)
    {
        var insertOrder = InsertOrder(db);
        await using var transaction = await db.Database.BeginTransactionAsync();
        await db.Database.GetDbConnection().ExecuteAsync(insertOrder, new { id }, transaction.GetDbTransaction());
        db.Publish(new OrderPlaced(id));
        await transaction.CommitAsync();
    }

    public static Task PackAsync(ShopDb db, int id) =>
        db.Database.GetDbConnection().ExecuteAsync(InsertOrder(db), new { id }, db.Database.CurrentTransaction!.GetDbTransaction());

    private static string InsertOrder(ShopDb db) => $"INSERT INTO {new SqlNames(db, typeof(Order)).Table} VALUES (@id)";
}
