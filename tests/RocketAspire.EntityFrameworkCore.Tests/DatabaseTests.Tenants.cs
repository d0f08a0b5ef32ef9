using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Tables;
using RocketAspire.EntityFrameworkCore.Tests.Support;

namespace RocketAspire.EntityFrameworkCore.Tests;

/// <summary>This part is about what only a request knows: its tenant's database and properties.</summary>
public abstract partial class DatabaseTests
{
    private static readonly AsyncLocal<string?> Tenant = new();

    [Theory]
    [InlineData("options", "synchronous save")]
    [InlineData("interceptor", "save")]
    [InlineData("interceptor", "transaction")]
    public async Task A_save_is_refused_in_the_database_of_a_tenant_and_accepted_at_another_address(string chooser, string kind)
    {
        await using var other = await StartAsync();
        var (main, north) = (AddressOf(Site), AddressOf(other));
        // The tenant's database has the traces of a relay, as a copy of the main one would.
        await (await other.StartAsync()).PublishAsync(null, 9);
        await other.RocketMQ.WaitForMessagesAsync("Orders", cancellationToken: Ct);
        await other.StopAsync();
        var shop = await StartTenantsAsync(Site, chooser, main);
        await shop.PublishAsync(null, 1);
        await shop.WaitForAsync(0);

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => PlaceAsync(north, 2));
        await PlaceAsync(main + ";Pooling=False", 3);

        Assert.Contains("another database than the one that its relay reads", refusal.Message);
        await other.AssertPlacedAsync();
        await shop.WaitForAsync(0);
        Assert.Equal([1, 3], (await Site.IdsAsync()).Order());

        async Task PlaceAsync(string address, int id)
        {
            Tenant.Value = address;
            await shop.RetryAsync(async db =>
            {
                await using var transaction = kind == "transaction" ? await db.Database.BeginTransactionAsync(Ct) : null;
                Assert.False(await db.Orders.AnyAsync(Ct));
                db.Add(new Order(id));
                db.Publish(new OrderPlaced(id));
                _ = kind == "synchronous save" ? db.SaveChanges() : await db.SaveChangesAsync(Ct);
                if (transaction is not null) await transaction.CommitAsync(Ct);
            });
        }
    }

    [Fact]
    public async Task An_instance_without_a_relay_saves_in_any_database()
    {
        await using var other = await StartAsync();
        var shop = await StartTenantsAsync(Site, "options", AddressOf(Site), hasRelay: false);
        Tenant.Value = AddressOf(other);
        await shop.PublishAsync(null, 1);

        Assert.Equal([1], await other.StoredAsync());
    }

    [Fact]
    public async Task A_database_that_has_lost_the_mark_of_its_relay_still_takes_messages()
    {
        var shop = await StartTenantsAsync(Site, "interceptor", AddressOf(Site));
        await shop.PublishAsync(null, 1);
        await shop.WaitForAsync(0);
        await using var db = Site.Open();
        await db.Set<OutboxLeaseRow>().ExecuteDeleteAsync(Ct);
        await shop.PublishAsync(null, 2);

        await Site.RocketMQ.WaitForMessagesAsync("Orders", 2, cancellationToken: Ct);
    }

    [Fact]
    public async Task The_properties_that_an_interceptor_sets_at_Publish_win_over_those_from_the_relay()
    {
        var shop = await Site.StartAsync(static builder => builder.AddRocketMQProducer(
            "rocketmq", configureOptions: static (_, options) => options with { Interceptors = [new TenantStamp()] }));
        await shop.SaveAsync(static db =>
        {
            // All but the first leave in one batch.
            foreach (var tenant in (string[])["north", "south", "east"])
            {
                Tenant.Value = tenant;
                db.Publish(new OrderPlaced(1), "ann");
            }
        });

        var sent = (await Site.RocketMQ.WaitForMessagesAsync("Orders", 3, cancellationToken: Ct)).OrderBy(static one => one.QueueOffset);
        Assert.Equal(["north", "south", "east"], sent.Select(static message => message.Property("tenant")));
        Assert.All(sent, static message => Assert.Equal("yes", message.Property("relayed")));
    }

    private static string AddressOf(Site site)
    {
        using var db = site.Open();
        return db.Database.GetConnectionString()!;
    }

    private static Task<IHost> StartTenantsAsync(Site site, string chooser, string main, bool hasRelay = true) => site.StartAsync(
        builder =>
        {
            // A pool would keep the options of its first request.
            foreach (var pooled in builder.Services.Where(static one => IsAboutShop(one.ServiceType)).ToList())
                builder.Services.Remove(pooled);
            builder.Services.AddDbContext<ShopDb>(options =>
            {
                site.UseDatabase(options);
                if (chooser == "interceptor") options.AddInterceptors(new TenantConnections(main));
                else TenantConnections.Use(options, Tenant.Value ?? main);
            });

            static bool IsAboutShop(Type type) =>
                type != typeof(RocketMQOutbox<ShopDb>) && (type == typeof(ShopDb) || type.GenericTypeArguments.Contains(typeof(ShopDb)));
        },
        outbox => outbox.DisableRelay = !hasRelay);

    private sealed class TenantConnections(string main) : DbConnectionInterceptor
    {
        public static void Use(DbContextOptionsBuilder options, string address)
        {
            var database = RelationalOptionsExtension.Extract(options.Options).WithConnectionString(address);
            typeof(IDbContextOptionsBuilderInfrastructure).GetMethod(nameof(IDbContextOptionsBuilderInfrastructure.AddOrUpdateExtension))!
                .MakeGenericMethod(database.GetType()).Invoke(options, [database]);
        }

        public override ValueTask<InterceptionResult> ConnectionOpeningAsync(
            DbConnection connection, ConnectionEventData eventData, InterceptionResult result, CancellationToken cancellationToken)
        {
            connection.ConnectionString = Tenant.Value ?? main;
            return new(result);
        }
    }

    private sealed class TenantStamp : ISendInterceptor
    {
        public void BeforeSend(SendContext send)
        {
            send.SetProperty("tenant", Tenant.Value ?? "none");
            if (Tenant.Value is null) send.SetProperty("relayed", "yes");
        }
    }
}
