using Npgsql;

namespace RocketAspire.Samples;

internal sealed record Order(long Id, string Item);

/// <param name="Packed">The number of orders that have a parcel.</param>
/// <param name="Repeated">The number of duplicate events for orders that were already packed.</param>
internal sealed record ParcelCounts(long Packed, long Repeated);

/// <summary>Creates, updates and queries the shop's tables.</summary>
internal static class Tables
{
    public static async Task CreateTablesAsync(this NpgsqlDataSource shop)
    {
        await using var command = shop.CreateCommand(
            """
            create table if not exists orders (id bigint generated always as identity primary key, item text not null);
            create table if not exists parcels (order_id bigint primary key, item text not null, events bigint not null);
            """);
        await command.ExecuteNonQueryAsync();
    }

    public static async Task<long> InsertOrderAsync(this NpgsqlConnection shop, string item)
    {
        await using var command = new NpgsqlCommand("insert into orders (item) values ($1) returning id", shop);
        command.Parameters.Add(new() { Value = item });
        return (long)(await command.ExecuteScalarAsync())!;
    }

    public static async Task PackParcelAsync(this NpgsqlDataSource shop, Order order)
    {
        await using var command = shop.CreateCommand(
            "insert into parcels values ($1, $2, 1) on conflict (order_id) do update set events = parcels.events + 1");
        command.Parameters.Add(new() { Value = order.Id });
        command.Parameters.Add(new() { Value = order.Item });
        await command.ExecuteNonQueryAsync();
    }

    public static async Task<ParcelCounts> CountParcelsAsync(this NpgsqlDataSource shop)
    {
        await using var command = shop.CreateCommand("select count(*), coalesce(sum(events), 0)::bigint - count(*) from parcels");
        await using var reader = await command.ExecuteReaderAsync();
        await reader.ReadAsync();
        return new ParcelCounts(reader.GetInt64(0), reader.GetInt64(1));
    }
}
