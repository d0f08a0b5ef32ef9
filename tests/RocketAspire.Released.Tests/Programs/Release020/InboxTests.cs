using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;

namespace RocketAspire.Released.Tests.Programs.Release020;

[Trait("Run", "Medium")]
public sealed class InboxTests : OutboxShop
{
    [Fact]
    public async Task An_event_that_arrives_twice_gets_one_receipt_whether_or_not_its_handler_saves()
    {
        var db = await StartAsync(AddCashier);
        foreach (var id in (int[])[1, 2, 1, 2]) await RocketMQ.SendAsync(RocketMQMessage.Of("Sales", new Sold(id)), Ct);

        await RocketMQ.WaitUntilConsumedAsync("Sales", "receipts", cancellationToken: Ct);
        Assert.Equal([1, 2], await db.Receipts.Select(receipt => receipt.Sale).OrderBy(sale => sale).ToListAsync(Ct));
    }

    [Fact]
    public async Task An_interceptor_fills_a_unique_column_that_a_convention_adds_to_each_table()
    {
        var db = await StartAsync(builder =>
        {
            AddCashier(builder);
            builder.Services.ConfigureDbContext<SalesDb>(options =>
                options.ReplaceService<IModelCustomizer, RowCodes>().AddInterceptors(new RowCodeFiller()));
        });
        db.Sell(1);
        db.Sell(2);
        await db.SaveChangesAsync(Ct);

        await AssertSoldAsync(db, 1, 2);
        await RocketMQ.WaitUntilConsumedAsync("Sales", "receipts", cancellationToken: Ct);
        Assert.Equal(2, await db.Receipts.CountAsync(Ct));
    }

    private static void AddCashier(HostApplicationBuilder builder) => builder.AddRocketMQConsumer<Cashier, Sold>(
        "rocketmq", "receipts", consumer => consumer.UseInbox<SalesDb>(message => $"sold {message.Read<Sold>().Id}"));

    private sealed class Cashier(SalesDb db) : IRocketMQMessageHandler<Sold>
    {
        public async ValueTask<ConsumeResult> HandleAsync(Sold sold, RocketMQReceivedMessage message, CancellationToken token)
        {
            db.Receipts.Add(new Receipt(0, sold.Id));
            if (sold.Id == 1) await db.SaveChangesAsync(token);
            return ConsumeResult.Success;
        }
    }

    private sealed class RowCodes(ModelCustomizerDependencies parts) : RelationalModelCustomizer(parts)
    {
        public override void Customize(ModelBuilder modelBuilder, DbContext context)
        {
            base.Customize(modelBuilder, context);
            foreach (var table in modelBuilder.Model.GetEntityTypes().Select(type => modelBuilder.Entity(type.ClrType)).ToList())
            {
                table.Property<string>("Code").IsRequired();
                table.HasIndex("Code").IsUnique();
            }
        }
    }

    private sealed class RowCodeFiller : SaveChangesInterceptor
    {
        public override ValueTask<InterceptionResult<int>> SavingChangesAsync(
            DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
        {
            foreach (var row in eventData.Context!.ChangeTracker.Entries().Where(row => row.State == EntityState.Added))
                row.Property("Code").CurrentValue = Guid.NewGuid().ToString();
            return new(result);
        }
    }
}
