using System.Data.Common;
using System.Diagnostics;
using Microsoft.EntityFrameworkCore;
using RocketAspire.Client;

namespace RocketAspire.Samples;

/// <summary>Generates orders, so that the dashboard and the console have something to show.</summary>
internal sealed partial class OrderLoad(
    IServiceScopeFactory scopes, IRocketMQProducer producer, Payments payments, ILogger<OrderLoad> logger)
    : BackgroundService
{
    private const int Customers = 8;

    private static readonly TimeSpan Idle = TimeSpan.FromMilliseconds(200);

    private static readonly string[] Items = ["bicycle", "kettle", "lamp", "notebook", "umbrella"];

    private double _perSecond;

    /// <summary>The number of orders to generate per second, across all customers.</summary>
    public double PerSecond
    {
        get => Volatile.Read(ref _perSecond);
        set => Volatile.Write(ref _perSecond, value);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        for (var count = 0L; !stoppingToken.IsCancellationRequested; count++)
        {
            var (rate, began) = (PerSecond, Stopwatch.GetTimestamp());
            try
            {
                if (rate > 0) await OrderAsync(count, stoppingToken);
            }
            catch (Exception e) when (e is DbException or DbUpdateException or RocketMQException)
            {
                LogFailure(logger, e.Message);
            }

            var took = Stopwatch.GetElapsedTime(began);
            var pause = (rate > 0 ? TimeSpan.FromSeconds(1 / rate) : Idle) - took;
            // SQLite has one writer and no queue of writers. On a slow disk, orders without a pause would lock the outbox's relay out.
            await Task.Delay(pause > took ? pause : took, stoppingToken);
        }
    }

    [LoggerMessage(LogLevel.Warning, "A generated order failed: {Reason}")]
    private static partial void LogFailure(ILogger logger, string reason);

    /// <summary>Every fifth order is paid, and every tenth is cancelled.</summary>
    private async Task OrderAsync(long count, CancellationToken cancellationToken)
    {
        await using var scope = scopes.CreateAsyncScope();
        var desk = scope.ServiceProvider.GetRequiredService<OrderDesk>();
        var wanted = new NewOrder($"customer-{(count % Customers) + 1}", Items[Random.Shared.Next(Items.Length)]);
        var order = await desk.PlaceAsync(wanted, cancellationToken);
        if (count % 5 == 0) await payments.PayAsync(producer, order, cancellationToken);
        if (count % 10 == 1) await desk.CancelAsync(order.Id, cancellationToken);
    }
}
