using System.Diagnostics;
using Microsoft.EntityFrameworkCore;
using RocketAspire.OutboxBench.Services;

namespace RocketAspire.OutboxBench.Compare;

/// <summary>One library in one setup, with its processes and its database. Its times are PostgreSQL's commit timestamps.</summary>
internal sealed class Contestant : IAsyncDisposable
{
    private const int BusyWriters = 16;
    private const int SlowOrdersPerSecond = 20;

    private static readonly TimeSpan PackTimeout = TimeSpan.FromMinutes(1);

    // For the handlers' last commits, and for the deletion of sent rows.
    private static readonly TimeSpan SettleTime = TimeSpan.FromMilliseconds(250);

    private readonly Stage _stage;
    private readonly InstanceSettings _settings;
    private readonly OpenOrders _open;
    private readonly List<InstanceProcess> _instances = [];
    private int _round;
    private int _orders;

    public Contestant(Library library, Setup setup, Servers servers)
    {
        _stage = new(servers.NameServers, servers.Postgres);
        _settings = new(library, setup, servers with { Postgres = _stage.Database }, _stage.Name);
        _open = new(_settings);
        Result = new(library, setup);
    }

    public Result Result { get; }

    public async Task StartAsync()
    {
        await _stage.CreateDatabaseAsync();
        // One after the other, because Wolverine's first instance creates its tables.
        for (var index = 0; index < _settings.InstanceCount; index++)
        {
            _instances.Add(new(_settings.Library));
            await _instances[index].AskAsync(_settings with { Index = index });
        }
    }

    /// <summary>Orders per second under full load, from the first order's commit to the last parcel's.</summary>
    public async Task<double> MeasureRateAsync(int seconds)
    {
        var commits = await RunAsync(seconds, BusyWriters, null);
        var time = commits.Max(static one => one.Packed) - commits.Min(static one => one.Placed);
        return commits.Count / time.TotalSeconds;
    }

    /// <summary>The milliseconds from each order's commit to its parcel's, at a low rate.</summary>
    public async Task<IEnumerable<double>> MeasureLatenciesAsync(int seconds)
    {
        var commits = await RunAsync(seconds, _settings.InstanceCount, SlowOrdersPerSecond);
        return commits.Select(static one => (one.Packed - one.Placed).TotalMilliseconds);
    }

    /// <summary>Stops the instances, and throws unless each order has exactly one parcel.</summary>
    public async Task FinishAsync()
    {
        await StopAsync();
        await using var db = _stage.Open();
        var parcels = await db.Set<Parcel>().CountAsync();
        var packedOrders = await db.Set<Order>().CountAsync(order => db.Set<Parcel>().Any(parcel => parcel.OrderId == order.Id));
        if (parcels == _orders && packedOrders == _orders) return;
        throw new InvalidOperationException($"{Result.Title} placed {_orders} orders, and {packedOrders} of them have {parcels} parcels.");
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _open.Dispose();
        File.Delete(OpenOrders.PathOf(_settings));
        await _stage.DisposeAsync();
    }

    private async Task StopAsync()
    {
        await Task.WhenAll(_instances.Select(static instance => instance.DisposeAsync().AsTask()));
        _instances.Clear();
    }

    private async Task<List<Commits>> RunAsync(int seconds, int writers, int? ordersPerSecond)
    {
        var load = new Load(++_round, seconds, writers, ordersPerSecond);
        var orders = await Task.WhenAll(_instances.Select(instance => instance.AskAsync(load)));
        _orders += orders.Sum();
        await WaitForParcelsAsync();
        await using var db = _stage.Open();
        return await db.Database.SqlQuery<Commits>($"""
            select pg_xact_commit_timestamp(o.xmin) as "Placed", pg_xact_commit_timestamp(p.xmin) as "Packed"
            from orders o join parcels p on p."OrderId" = o."Id" where o."Round" = {load.Round}
            """).ToListAsync();
    }

    private async Task WaitForParcelsAsync()
    {
        var watch = Stopwatch.StartNew();
        while (_open.Count > 0)
        {
            if (watch.Elapsed > PackTimeout) throw new TimeoutException($"{Result.Title} left {_open.Count} orders without a parcel.");
            await Task.Delay(10);
        }

        await Task.Delay(SettleTime);
    }

    private sealed record Commits(DateTime Placed, DateTime Packed);
}
