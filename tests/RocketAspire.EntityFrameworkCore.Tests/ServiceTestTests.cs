using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RocketAspire.EntityFrameworkCore.Tests.Support;

namespace RocketAspire.EntityFrameworkCore.Tests;

/// <summary>The tests that a service had before it got its outbox.</summary>
public sealed class ServiceTestTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_context_that_is_made_with_new_publishes_and_tells_what_it_has_saved(bool usesSqlite)
    {
        await using var connection = new SqliteConnection("Data Source=:memory:");
        await connection.OpenAsync(Ct);
        var options = new DbContextOptionsBuilder<ShopDb>();
        DatabaseOn(usesSqlite ? connection : null)(options);
        await using var db = new ShopDb(options.Options);
        await db.Database.EnsureCreatedAsync(Ct);

        var id = db.Publish(new OrderPlaced(1), "ann");
        db.PublishTo("partners", new OrderPlaced(2));
        Assert.Empty(await db.GetOutboxMessagesAsync(Ct));
        await db.SaveChangesAsync(Ct);

        var messages = await db.GetOutboxMessagesAsync(Ct);
        Assert.Equal([1, 2], messages.Select(static message => message.Read<OrderPlaced>().Id));
        Assert.Equal((id, "Orders", "placed", "ann"), (messages[0].MessageId, messages[0].Topic, messages[0].Tag, messages[0].ShardingKey));
    }

    [Theory]
    [InlineData("the one configuration", true)]
    [InlineData("all configurations", false)]
    [InlineData("all of EF", true)]
    public async Task A_database_in_memory_that_replaces_the_real_one_sends_handles_and_keeps_its_messages(string removed, bool usesSqlite)
    {
        await using var connection = new SqliteConnection("Data Source=:memory:");
        await connection.OpenAsync(Ct);
        var useDatabase = DatabaseOn(usesSqlite ? connection : null);
        await using var site = new Site(await Site.StartServerAsync(), static options => options.UseNpgsql());
        await site.RocketMQ.CreateTopicAsync("Orders", cancellationToken: Ct);
        var shop = await site.StartAsync(builder =>
        {
            builder.Services.AddSingleton(new Script());
            builder.AddRocketMQConsumer<ParcelHandler, OrderPlaced>(
                "rocketmq", "parcels", static consumer => consumer.UseInbox<ShopDb>().Concurrency = 1);
            Remove(builder.Services, removed);
            builder.Services.AddDbContextPool<ShopDb>(useDatabase);
        });
        await shop.RequestAsync<ShopDb>(static db => db.Database.EnsureCreatedAsync(Ct));
        var placed = Client.RocketMQMessage.Of("Orders", new OrderPlaced(1)) with { MessageId = "order-1" };
        await shop.SaveAsync(db => _ = (db.Publish(placed), db.Publish(placed)));

        await site.RocketMQ.WaitForMessagesAsync("Orders", 2, cancellationToken: Ct);
        await site.RocketMQ.WaitUntilConsumedAsync("Orders", "parcels", cancellationToken: Ct);
        await shop.WaitForAsync(0);
        Assert.Single(await site.RocketMQ.GetMessagesAsync("Parcels", Ct));
        Assert.Equal(HealthStatus.Healthy, (await shop.HealthAsync()).Status);
        await shop.RequestAsync<ShopDb>(static async db =>
            Assert.Equal(["Orders", "Orders", "Parcels"], (await db.GetOutboxMessagesAsync(Ct)).Select(static message => message.Topic)));
    }

    private static Action<DbContextOptionsBuilder> DatabaseOn(SqliteConnection? connection)
    {
        var name = Guid.NewGuid().ToString();
        return options => _ = connection is null ? options.UseInMemoryDatabase(name) : options.UseSqlite(connection);
    }

    private static void Remove(IServiceCollection services, string removed)
    {
        var configuration = typeof(IDbContextOptionsConfiguration<ShopDb>);
        if (removed == "the one configuration") services.Remove(services.Single(service => service.ServiceType == configuration));
        if (removed == "all configurations") services.RemoveAll(configuration).RemoveAll<DbContextOptions<ShopDb>>();
        if (removed != "all of EF") return;
        var ofEF = services.Where(static service => service.ServiceType.Assembly == typeof(DbContext).Assembly).ToList();
        ofEF.ForEach(service => services.Remove(service));
        services.RemoveAll<ShopDb>();
    }
}
