using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore;
using RocketAspire.Testing;

namespace RocketAspire.Released.Tests.Programs.Release020;

/// <summary>A service with an outbox on SQLite. Each stored sale must have exactly one message.</summary>
public abstract class OutboxShop : IAsyncLifetime
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();
    private IHost? _host;
    private IServiceScope? _request;

    protected static CancellationToken Ct => TestContext.Current.CancellationToken;

    protected RocketMQTestServer RocketMQ { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        RocketMQ = await RocketMQTestServer.StartAsync(new() { WaitTimeout = TimeSpan.FromMinutes(1) }, Ct);
        await RocketMQ.CreateTopicAsync("Sales", cancellationToken: Ct);
    }

    public async ValueTask DisposeAsync()
    {
        _request?.Dispose();
        if (_host is not null) await _host.StopAsync();
        _host?.Dispose();
        await RocketMQ.DisposeAsync();
        _folder.Delete(recursive: true);
        GC.SuppressFinalize(this);
    }

    protected static Task<int> InsertAsync(SalesDb db, int id) => db.Database.ExecuteSqlAsync($"INSERT INTO Sales VALUES ({id})", Ct);

    protected static Task<int> CountUpAsync(SalesDb db) =>
        db.Receipts.ExecuteUpdateAsync(set => set.SetProperty(receipt => receipt.Sale, receipt => receipt.Sale + 1), Ct);

    /// <summary>Starts the service, and returns the context of a request.</summary>
    protected async Task<SalesDb> StartAsync(Action<HostApplicationBuilder>? more = null, bool retries = false)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:rocketmq"] = RocketMQ.ConnectionString;
        builder.Services.AddDbContextPool<SalesDb>(options => options.AddInterceptors(new EventsAfterSave()).UseSqlite(
            $"Data Source={Path.Combine(_folder.FullName, "sales.db")};Pooling=False",
            sqlite => sqlite.ExecutionStrategy(parts => retries ? new Retrying(parts) : new NonRetryingExecutionStrategy(parts))));
        builder.AddRocketMQOutbox<SalesDb>("rocketmq");
        more?.Invoke(builder);
        _host = builder.Build();
        _request = _host.Services.CreateScope();
        var db = _request.ServiceProvider.GetRequiredService<SalesDb>();
        await db.Database.EnsureCreatedAsync(Ct);
        await _host.StartAsync(Ct);
        return db;
    }

    protected async Task AssertSoldAsync(SalesDb db, params int[] ids)
    {
        var outbox = _host!.Services.GetRequiredService<RocketMQOutbox<SalesDb>>();
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while ((await outbox.GetStatusAsync(Ct)).Pending > 0) await Task.Delay(10, limit.Token);
        Assert.Equal(ids, await db.Sales.Select(sale => sale.Id).OrderBy(id => id).ToListAsync(Ct));
        var sent = (await RocketMQ.GetMessagesAsync("Sales", Ct)).DistinctBy(message => message.MessageId);
        Assert.Equal(ids, sent.Select(message => message.Read<Sold>().Id).Order());
    }

    private sealed class Retrying(ExecutionStrategyDependencies parts) : ExecutionStrategy(parts, 3, TimeSpan.Zero)
    {
        protected override bool ShouldRetryOn(Exception exception) => exception is TimeoutException;
    }

    private sealed class EventsAfterSave : SaveChangesInterceptor
    {
        public override ValueTask<int> SavedChangesAsync(
            SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default)
        {
            var db = (SalesDb)eventData.Context!;
            while (db.Events.TryDequeue(out var sold)) db.Publish(sold);
            return new(result);
        }
    }
}

public sealed class SalesDb(DbContextOptions<SalesDb> options) : DbContext(options)
{
    public DbSet<Sale> Sales => Set<Sale>();

    public DbSet<Receipt> Receipts => Set<Receipt>();

    /// <summary>An interceptor publishes these after the next save.</summary>
    public Queue<Sold> Events { get; } = [];

    public void Sell(int id)
    {
        Sales.Add(new Sale(id));
        this.Publish(new Sold(id));
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddRocketMQTables();
}

public sealed record Sale(int Id);

public sealed record Receipt(long Id, int Sale);

[RocketMQTopic("Sales")]
public sealed record Sold(int Id);
