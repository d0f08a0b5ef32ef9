using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wolverine;
using Wolverine.EntityFrameworkCore;
using Wolverine.Persistence;
using Wolverine.Postgresql;
using Wolverine.RabbitMQ;

namespace RocketAspire.OutboxBench.Services;

/// <summary>Wolverine's durable outbox and inbox, on RabbitMQ.</summary>
internal sealed class WolverineService(InstanceSettings settings) : IShopService
{
    public const string Schema = "wolverine";

    public void AddTo(HostApplicationBuilder builder)
    {
        if (settings.Setup == Setup.Pooled) settings.AddContext<WolverineDb>(builder.Services);
        else builder.Services.AddDbContextWithWolverineIntegration<WolverineDb>(settings.UseDatabase, Schema);
        builder.UseWolverine(Configure);
    }

    public async Task PlaceAsync(IServiceProvider scope, Order order, OrderPlaced placed)
    {
        var outbox = scope.GetRequiredService<IDbContextOutbox<WolverineDb>>();
        outbox.DbContext.Add(order);
        await outbox.PublishAsync(placed);
        await outbox.SaveChangesAndFlushMessagesAsync();
    }

    private void Configure(WolverineOptions options)
    {
        options.UseRuntimeCompilation();
        options.Discovery.DisableConventionalDiscovery().IncludeType(typeof(WolverinePacker));
        options.PersistMessagesWithPostgresql(settings.Servers.Postgres, Schema);
        // The lightweight mode marks the inbox's row after the parcel's commit, so a crash could repeat the effect.
        options.UseEntityFrameworkCoreTransactions(TransactionMiddlewareMode.Eager);
        options.Policies.AutoApplyTransactions();
        options.UseRabbitMq(new Uri(settings.Servers.RabbitMQ)).AutoProvision();
        options.PublishMessage<OrderPlaced>().ToRabbitQueue(settings.Name).UseDurableOutbox();
        var listener = options.ListenToRabbitQueue(settings.Name).UseDurableInbox();
        if (settings.Library == Library.Wolverine) return;
        listener.MaximumParallelMessages(20).PreFetchCount(100).ListenerCount(2);
        // Otherwise a listener waits 5 ms for further messages before it stores them.
        if (settings.Library == Library.WolverineForLatency) listener.MaximumMessagesToReceive(1);
    }
}

public sealed class WolverineDb(DbContextOptions<WolverineDb> options) : ShopDb(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        base.OnModelCreating(modelBuilder);
        // Wolverine has no pooled registration that maps its tables. Without them, a message needs a command of its own.
        modelBuilder.MapWolverineEnvelopeStorage(WolverineService.Schema);
    }
}

public static class WolverinePacker
{
    public static void Handle(OrderPlaced placed, WolverineDb db, OpenOrders open) => open.Pack(db, placed);
}
