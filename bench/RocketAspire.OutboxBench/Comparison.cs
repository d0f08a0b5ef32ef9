using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;

namespace RocketAspire.OutboxBench;

/// <summary>The time from the start of each order's transaction until its parcel is committed.</summary>
internal sealed class Arrivals
{
    public ConcurrentDictionary<long, TimeSpan> Latencies { get; } = new();

    public void Add(OrderPlaced placed) => Latencies.TryAdd(placed.Id, Stopwatch.GetElapsedTime(placed.Began));
}

/// <summary>Measures one contestant's rate under full load, and then its latency at 50 orders a second.</summary>
internal static class Comparison
{
    private const int Writers = 16;
    private const int WarmupOrders = 3000;
    private const int Orders = 5000;
    private const int SlowOrders = 150;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    public static async Task RunAsync(Stage stage, string name)
    {
        var (builder, arrivals, lastId) = (await stage.CreateAsync(), new Arrivals(), 0L);
        builder.Services.AddSingleton(arrivals);
        var place = Contestants.Add(builder, name, stage.Name);
        using var host = builder.Build();
        await host.StartAsync();
        // CAP creates its tables in the background.
        await Task.Delay(TimeSpan.FromSeconds(1));
        await PlaceAsync(1, 1, TimeSpan.Zero);
        await PlaceAsync(WarmupOrders, Writers, TimeSpan.Zero);
        var rate = Orders / (await PlaceAsync(Orders, Writers, TimeSpan.Zero)).TotalSeconds;
        await PlaceAsync(SlowOrders, 1, TimeSpan.FromMilliseconds(20));
        var ms = arrivals.Latencies.Values.Select(static time => time.TotalMilliseconds).Order().ToList();
        Console.WriteLine($"{name}: {rate:0} orders/s; at low load median {ms[ms.Count / 2]:0.0} ms, p99 {ms[ms.Count * 99 / 100]:0.0} ms");
        await host.StopAsync();

        async Task<TimeSpan> PlaceAsync(int count, int writers, TimeSpan pause)
        {
            arrivals.Latencies.Clear();
            var watch = Stopwatch.StartNew();
            await Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = writers }, async (_, token) =>
            {
                await using (var scope = host.Services.CreateAsyncScope())
                    await place(scope.ServiceProvider, new(Interlocked.Increment(ref lastId), Stopwatch.GetTimestamp()));
                await Task.Delay(pause, token);
            });
            while (arrivals.Latencies.Count < count)
            {
                if (watch.Elapsed > Limit) throw new TimeoutException($"{name} handled {arrivals.Latencies.Count} of {count} orders");
                await Task.Delay(10);
            }

            return watch.Elapsed;
        }
    }
}
