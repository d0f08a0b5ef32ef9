using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.EntityFrameworkCore.Tables;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.EntityFrameworkCore.Tests.Support;

/// <summary>A database, a cluster, and the instances of a service that use both.</summary>
internal sealed class Site(RocketMQTestServer rocketmq, Action<DbContextOptionsBuilder> useDatabase) : IAsyncDisposable
{
    private readonly List<IHost> _hosts = [];
    private ShopDb? _keeper;

    public RocketMQTestServer RocketMQ => rocketmq;

    public Action<DbContextOptionsBuilder> UseDatabase => useDatabase;

    public CollectedLogs Logs { get; } = new();

    public LostCommits Commits { get; } = new();

    /// <summary>The server's waits count real time, in which a busy test's clock moves little.</summary>
    public static Task<RocketMQTestServer> StartServerAsync(RocketMQTestServerOptions? options = null) => RocketMQTestServer.StartAsync(
        (options ?? new()) with { WaitTimeout = Eventually.LongestHold }, Ct);

    /// <summary>A context from outside of the service.</summary>
    public ShopDb Open() => new(OptionsOf<ShopDb>());

    public DbContextOptions<T> OptionsOf<T>()
        where T : DbContext
    {
        var options = new DbContextOptionsBuilder<T>();
        useDatabase(options);
        return options.Options;
    }

    public async Task CreateTablesAsync()
    {
        await using var db = Open();
        await db.Database.EnsureCreatedAsync();
        if (!db.Database.IsSqlite()) return;
        // Each time that the last connection closes, SQLite copies its write-ahead log into the file and deletes it.
        _keeper = Open();
        await _keeper.Database.OpenConnectionAsync();
        await _keeper.Orders.AnyAsync();
    }

    /// <summary>Starts an instance with an outbox that polls quickly.</summary>
    public Task<IHost> StartAsync(Action<HostApplicationBuilder>? more = null, Action<RocketMQOutboxSettings>? outbox = null) =>
        StartBareAsync(builder =>
        {
            builder.AddRocketMQOutbox<ShopDb>("rocketmq", (static one => one.PollInterval = TimeSpan.FromMilliseconds(100)) + outbox);
            more?.Invoke(builder);
        });

    public async Task<IHost> StartBareAsync(Action<HostApplicationBuilder> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.ConfigureContainer(new DefaultServiceProviderFactory(new() { ValidateScopes = true, ValidateOnBuild = true }));
        builder.Configuration["ConnectionStrings:rocketmq"] = rocketmq.ConnectionString;
        builder.Configuration["Aspire:RocketMQ:Client:PersistInterval"] = "00:00:00.1";
        builder.Services.AddSingleton<ILoggerFactory>(Logs);
        // The host counts this in real time.
        builder.Services.Configure<HostOptions>(static host => host.ShutdownTimeout = Eventually.LongestHold);
        AddContext<ShopDb>(builder);
        configure(builder);
        var host = builder.Build();
        _hosts.Add(host);
        await host.StartAsync(Ct);
        return host;
    }

    public void AddContext<T>(HostApplicationBuilder builder)
        where T : DbContext => builder.Services.AddDbContextPool<T>(options => useDatabase(options.AddInterceptors(Commits)));

    /// <summary>Returns the ids in the messages of a topic, in the order of their queues.</summary>
    public async Task<List<int>> IdsAsync(string topic = "Orders", string? key = null) =>
    [
        .. (await rocketmq.GetMessagesAsync(topic, Ct))
            .Where(message => key is null || message.ShardingKey == key).OrderBy(static message => message.QueueOffset)
            .Select(static message => message.Read<OrderPlaced>().Id),
    ];

    public async Task<List<int>> ParcelsAsync()
    {
        await using var db = Open();
        return await db.Parcels.Select(static parcel => parcel.OrderId).OrderBy(static id => id).ToListAsync();
    }

    /// <summary>Returns the ids in the messages of the outbox's table.</summary>
    public async Task<List<int>> StoredAsync()
    {
        await using var db = Open();
        return [.. (await db.GetOutboxMessagesAsync()).Select(static message => message.Read<OrderPlaced>().Id)];
    }

    /// <summary>Checks that the database has exactly these orders, and one message for each.</summary>
    public async Task AssertPlacedAsync(params int[] ids)
    {
        await using var db = Open();
        Assert.Equal(ids, await db.Orders.Select(static order => order.Id).OrderBy(static id => id).ToListAsync());
        Assert.Equal(ids, await StoredAsync());
    }

    public async Task StopAsync()
    {
        foreach (var host in _hosts)
        {
            await host.StopAsync();
            await ((IAsyncDisposable)host).DisposeAsync();
        }

        _hosts.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await rocketmq.DisposeAsync();
        if (_keeper is not null) await _keeper.DisposeAsync();
        foreach (var warning in Logs.Warnings.TakeLast(10)) TestContext.Current.TestOutputHelper?.WriteLine(warning);
    }
}

internal static class Instances
{
    public static RocketMQOutbox<ShopDb> Outbox(this IHost host) => host.Services.GetRequiredService<RocketMQOutbox<ShopDb>>();

    public static async Task WaitForAsync(this IHost host, long pending, long failed = 0)
    {
        try
        {
            await Eventually.TrueAsync(
                $"{pending} pending and {failed} failed messages",
                async () => await host.Outbox().GetStatusAsync() is var status && (status.Pending, status.Failed) == (pending, failed));
        }
        catch (TimeoutException e)
        {
            Assert.Fail($"{e.Message}; {await host.Outbox().GetStatusAsync()} {string.Join(' ', await host.Outbox().GetFailuresAsync(3))}\n"
                + string.Join('\n', ((CollectedLogs)host.Services.GetRequiredService<ILoggerFactory>()).Warnings.TakeLast(5)));
        }
    }

    public static async Task<HealthReportEntry> HealthAsync(this IHost host) =>
        (await host.Services.GetRequiredService<HealthCheckService>()
            .CheckHealthAsync(static check => check.Tags.Contains("rocketmq-outbox"))).Entries.Values.Single();

    /// <summary>Runs a request with a context of its own.</summary>
    public static async Task RequestAsync<T>(this IHost host, Func<T, Task> work)
        where T : DbContext
    {
        await using var scope = host.Services.CreateAsyncScope();
        await work(scope.ServiceProvider.GetRequiredService<T>());
    }

    /// <summary>Runs a request inside the context's execution strategy.</summary>
    public static Task RetryAsync(this IHost host, Func<ShopDb, Task> work) =>
        host.RequestAsync<ShopDb>(db => db.Database.CreateExecutionStrategy().ExecuteAsync(() => work(db)));

    public static Task SaveAsync(this IHost host, Action<ShopDb> change) => host.RequestAsync<ShopDb>(db =>
    {
        change(db);
        return db.SaveChangesAsync();
    });

    public static Task PublishAsync(this IHost host, string? key, params IEnumerable<int> ids) => host.SaveAsync(db =>
    {
        foreach (var id in ids) db.Publish(new OrderPlaced(id), key);
    });

    /// <summary>Stores an order with a statement, which the change tracker doesn't see.</summary>
    public static Task<int> InsertOrderAsync(this ShopDb db, int id)
    {
        var sql = $"INSERT INTO {new SqlNames(db, typeof(Order)).Table} VALUES ({id})";
        return db.Database.ExecuteSqlRawAsync(sql);
    }

    /// <summary>Returns a message that <see cref="RefuseFlagged"/> stops. Its delay keeps it out of batches.</summary>
    public static RocketMQMessage Refused(string topic) =>
        RocketMQMessage.Of(topic, new OrderPlaced(-1)) with { Flag = 1, DelayLevel = 1 };

    public static void RefuseFlagged(HostApplicationBuilder builder) => builder.BeforeSends(static message => message.Flag == 1
        ? throw new RocketMQResponseException("a broker", RequestCode.SendMessageV2, ResponseCode.MessageIllegal, "flagged")
        : Task.CompletedTask);

    public static void BeforeSends(this HostApplicationBuilder builder, Func<RocketMQMessage, Task> before) =>
        builder.Services.AddSingleton(services => GuardedProducer.Around(services.GetRequiredService<RocketMQProducer>(), before));
}
