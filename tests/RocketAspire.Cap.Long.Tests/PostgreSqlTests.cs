using DotNetCore.CAP;
using Npgsql;
using RocketAspire.Cap.Tests;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Cap.Long.Tests;

public sealed class PostgreSqlTests(PostgreSqlServer database) : IClassFixture<PostgreSqlServer>
{
    [Fact]
    public async Task An_event_is_sent_when_its_transaction_commits_and_not_when_it_rolls_back()
    {
        var connectionString = await database.CreateDatabaseAsync();
        await using var rocketmq = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        var orders = new CreatedOrders();
        await using var shop = await Application.StartAsync(rocketmq.ConnectionString, cap => Use(cap, connectionString), orders);
        await using var connection = new NpgsqlConnection(connectionString);
        foreach (var number in (int[])[1, 2, 3])
        {
            using var transaction = await connection.BeginTransactionAsync(shop.Publisher, cancellationToken: Ct);
            await shop.Publisher.PublishAsync("order.created", new Order(number, "lamp"), cancellationToken: Ct);
            if (number == 2) await transaction.RollbackAsync(Ct);
            else await transaction.CommitAsync(Ct);
        }

        await rocketmq.WaitForMessagesAsync("order_created", 2, cancellationToken: Ct);
        await rocketmq.WaitUntilConsumedAsync("order_created", "cap_queue_shop_v1-order_created", cancellationToken: Ct);
        Assert.Equal([1, 3], orders.Seen.Select(static one => one.Order!.Number).Order());
    }

    [Fact]
    public async Task The_sample_packs_a_parcel_for_an_order()
    {
        var connectionString = await database.CreateDatabaseAsync();
        await using var rocketmq = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await using var sample = await SampleProcess.StartAsync(rocketmq.ConnectionString, connectionString);
        await Eventually.TrueAsync("an order", async () => await sample.OrderAsync("lamp"));
        await Eventually.TrueAsync("its parcel", async () => await sample.CountAsync() is { Packed: 1 });
    }

    /// <summary>One of two instances is killed, and the broker restarts, while 1,000 orders are placed.</summary>
    [Fact]
    public async Task A_thousand_events_survive_the_death_of_an_instance_and_of_the_broker()
    {
        const int Count = 1000;
        var connectionString = await database.CreateDatabaseAsync();
        await using var rocketmq = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await using var killed = await SampleProcess.StartAsync(rocketmq.ConnectionString, connectionString);
        await using var survivor = await SampleProcess.StartAsync(rocketmq.ConnectionString, connectionString);
        await using var publisher = await Application.StartAsync(rocketmq.ConnectionString, cap => Use(cap, connectionString));

        var publishing = Parallel.ForAsync(1, Count + 1, new ParallelOptions { MaxDegreeOfParallelism = 32, CancellationToken = Ct },
            async (number, token) =>
                await publisher.Publisher.PublishAsync("order.created", new { Id = number, Item = "lamp" }, cancellationToken: token));
        await Eventually.TrueAsync(
            "some parcels", async () => await survivor.CountAsync() is { Packed: > Count / 10 }, TimeSpan.FromMinutes(1));
        killed.Kill();
        await rocketmq.Broker.StopAsync();
        await Task.Delay(TimeSpan.FromMilliseconds(500), Ct);
        await rocketmq.Broker.StartAsync(Ct);
        await publishing;

        await Eventually.TrueAsync(
            "all parcels", async () => await survivor.CountAsync() is { Packed: Count }, TimeSpan.FromMinutes(3));
        var repeated = (await survivor.CountAsync())!.Repeated;
        TestContext.Current.SendDiagnosticMessage($"{Count} events, {repeated} of them twice");
    }

    private static void Use(CapOptions cap, string connectionString)
    {
        cap.UseRocketMQ("rocketmq");
        cap.FallbackWindowLookbackSeconds = 1;
        cap.UsePostgreSql(connectionString);
    }
}
