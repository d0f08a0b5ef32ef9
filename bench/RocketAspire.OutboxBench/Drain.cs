using System.Diagnostics;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;

namespace RocketAspire.OutboxBench;

/// <summary>Measures how fast one relay sends a backlog of 1,000 keys, and the memory of its process.</summary>
internal static class Drain
{
    private const int WarmupRows = 50_000;

    /// <param name="held">The number of older rows that wait behind the refused messages of 100 other keys.</param>
    public static async Task RunAsync(Stage stage, int rows, int held)
    {
        var builder = await stage.CreateAsync();
        builder.AddRocketMQOutbox<OutboxDb>("rocketmq", static outbox => outbox.PollInterval = TimeSpan.FromMilliseconds(100));
        using var host = builder.Build();
        await using var db = stage.Open();
        await host.StartAsync();
        await DrainAsync(db, stage.Name, WarmupRows);
        await FillAsync(db, stage.Name, held, keys: 100, areHeld: true);
        var (time, peakBytes) = await DrainAsync(db, stage.Name, rows);
        Console.WriteLine($"{rows} rows behind {held} blocked ones: {rows / time.TotalSeconds:0} rows/s, at most {peakBytes >> 20} MB");
        await host.StopAsync();
    }

    private static async Task<(TimeSpan Time, long PeakBytes)> DrainAsync(OutboxDb db, string topic, int rows)
    {
        await FillAsync(db, topic, rows, keys: 1000, areHeld: false);
        var (watch, peakBytes) = (Stopwatch.StartNew(), 0L);
        var last = await db.Database.SqlQuery<long>($"""select currval('"RocketMQOutbox_Id_seq"') as "Value" """).SingleAsync();
        while (await db.Database.SqlQuery<int>($"""select 1 from "RocketMQOutbox" where "Id" = {last}""").AnyAsync())
        {
            peakBytes = Math.Max(peakBytes, Environment.WorkingSet);
            await Task.Delay(50);
        }

        return (watch.Elapsed, peakBytes);
    }

    /// <summary>Writes the rows in one statement, because a million calls of Publish would take longer than the measurement.</summary>
    private static async Task FillAsync(OutboxDb db, string topic, int rows, int keys, bool areHeld)
    {
        // The sequence's last value is known only to this connection.
        await db.Database.OpenConnectionAsync();
        var (firstHash, held, nowMs) = (areHeld ? 1_000_001 : 1, areHeld ? 1 : 0, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        await db.Database.ExecuteSqlAsync($"""
            insert into "RocketMQOutbox" ("Connection", "KeyHash", "HeldKey", "MessageId", "Topic", "Headers", "Body", "SizeBytes",
                "CreatedAtMs", "Attempts", "RetryAtMs", "IsRefused")
            select 'rocketmq', hash, hash * {held}, md5(random()::text), {topic}, json_build_object('ShardingKey', hash::text)::text,
                repeat('x', 200)::bytea, 250, {nowMs}, refused, refused * {long.MaxValue}, refused = 1
            from (select {firstHash} + i % {keys} * 2 as hash, (i <= {keys})::int * {held} as refused
                from generate_series(1, {rows}) i) keys
            """);
    }
}
