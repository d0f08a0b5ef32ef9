using System.Diagnostics;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;

namespace RocketAspire.OutboxBench.Services;

/// <summary>The work of all instances of a contestant together.</summary>
/// <param name="Round">Marks the orders.</param>
/// <param name="OrdersPerSecond">Null for as many as possible.</param>
internal sealed record Load(int Round, int Seconds, int Writers, int? OrdersPerSecond);

/// <summary>One process of a contestant. It reads its settings and then loads, and answers each with the number of new orders.</summary>
internal sealed class Instance(InstanceSettings settings, IShopService service, IServiceProvider services, OpenOrders open)
{
    /// <summary>Sets an answer apart from what libraries print.</summary>
    public const string AnswerPrefix = "orders ";

    // Writers pause at this number, so the rate is one that the whole chain can keep up.
    private const int MaxOpenOrders = 500;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    public static async Task RunAsync()
    {
        if (await ReadAsync<InstanceSettings>() is not { } settings) return;
        using var open = new OpenOrders(settings);
        IShopService service = settings.Library switch
        {
            Library.BareCommits => new BareService(settings, open),
            Library.Ours or Library.OursWithBatches => new OurService(settings),
            _ => new WolverineService(settings),
        };
        var builder = Stage.CreateBuilder(settings.Servers.NameServers);
        builder.Services.AddSingleton(open);
        service.AddTo(builder);
        using var host = builder.Build();
        await service.StartAsync(host);
        Answer(0);

        var instance = new Instance(settings, service, host.Services, open);
        while (await ReadAsync<Load>() is { } load) Answer(await instance.PlaceAsync(load));
        await host.StopAsync();
    }

    private static void Answer(int orders) => Console.WriteLine($"{AnswerPrefix}{orders}");

    // The console blocks while it reads, which must not take a thread from the pool.
    private static async Task<T?> ReadAsync<T>() where T : class =>
        await Task.Factory.StartNew(Console.ReadLine, TaskCreationOptions.LongRunning) is { } line
            ? JsonSerializer.Deserialize<T>(line)
            : null;

    private async Task<int> PlaceAsync(Load load)
    {
        var ownWriters = Enumerable.Range(0, load.Writers).Where(writer => writer % settings.InstanceCount == settings.Index);
        var orders = await Task.WhenAll(ownWriters.Select(writer => Task.Run(() => WriteAsync(load, writer))));
        return orders.Sum();
    }

    private async Task<int> WriteAsync(Load load, int writer)
    {
        var watch = Stopwatch.StartNew();
        using var pace = await StartPaceAsync(load, writer);
        var orders = 0;
        while (watch.Elapsed.TotalSeconds < load.Seconds)
        {
            if (open.Count >= MaxOpenOrders)
            {
                await Task.Delay(Pause);
                continue;
            }

            if (pace is not null) await pace.WaitForNextTickAsync();
            var order = new Order(Guid.CreateVersion7(), load.Round, $"customer {++orders % 1000}");
            open.Open();
            await using var scope = services.CreateAsyncScope();
            await service.PlaceAsync(scope.ServiceProvider, order, new(order.Id, order.Customer));
        }

        return orders;
    }

    /// <summary>At a given rate, the writers take turns.</summary>
    private static async Task<PeriodicTimer?> StartPaceAsync(Load load, int writer)
    {
        if (load.OrdersPerSecond is not { } rate) return null;
        var gap = TimeSpan.FromSeconds(1.0 / rate);
        await Task.Delay(gap * writer);
        return new(gap * load.Writers);
    }
}
