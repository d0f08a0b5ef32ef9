using System.Collections.Concurrent;
using System.Data.Common;
using System.Threading.Channels;

namespace RocketAspire.Samples.CommonBugs;

/// <summary>The handler returns while its order is only in memory, where a crash loses it.</summary>
public sealed class AcknowledgedBeforeSaved : CommonBug
{
    protected override async Task TestAsync(RocketMQChaosRun run, bool isCured)
    {
        var db = new ShopDatabase();
        var writers = new ConcurrentQueue<Writer>();
        await run.StartServiceAsync(instances: 2, connectionString =>
        {
            var builder = isCured ? Shop.With<Cured>(connectionString, db) : Shop.With<Wrong>(connectionString, db);
            var writer = new Writer(db);
            writers.Enqueue(writer);
            builder.Services.AddSingleton(writer).AddHostedService(_ => writer);
            return builder.Build();
        });
        for (var id = 0; id < 20; id++) await run.SendAsync(RocketMQMessage.Of("Orders", new Order(id)));
        await run.SettleAsync(isIdle: () => writers.All(writer => writer.IsIdle));
        run.SameAsWithoutFaults(db.Parcels.Select(parcel => parcel.OrderId).Order());
    }

    internal sealed class Wrong(Writer writer) : IRocketMQMessageHandler<Order>
    {
        public async ValueTask<ConsumeResult> HandleAsync(Order order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            await writer.EnqueueAsync(order, cancellationToken);
            return ConsumeResult.Success;
        }
    }

    internal sealed class Cured(Writer writer) : IRocketMQMessageHandler<Order>
    {
        public async ValueTask<ConsumeResult> HandleAsync(Order order, RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            var saved = await writer.EnqueueAsync(order, cancellationToken);
            await saved.WaitAsync(cancellationToken);
            return ConsumeResult.Success;
        }
    }

    /// <summary>Saves orders in the background, one after the other.</summary>
    internal sealed class Writer(ShopDatabase db) : BackgroundService
    {
        private readonly Channel<(Order, TaskCompletionSource)> _orders = Channel.CreateUnbounded<(Order, TaskCompletionSource)>();
        private int _unsaved;

        public bool IsIdle => Volatile.Read(ref _unsaved) == 0 || ExecuteTask?.IsCompleted == true;

        /// <summary>Returns a task that completes when the order is saved.</summary>
        public async Task<Task> EnqueueAsync(Order order, CancellationToken cancellationToken)
        {
            var saved = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Interlocked.Increment(ref _unsaved);
            await _orders.Writer.WriteAsync((order, saved), cancellationToken);
            return saved.Task;
        }

        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await foreach (var (order, saved) in _orders.Reader.ReadAllAsync(stoppingToken))
            {
                try
                {
                    await db.RunAsync(() => db.AddParcelOnce(order.Id), stoppingToken);
                    saved.SetResult();
                }
                catch (DbException e)
                {
                    saved.SetException(e);
                }

                Interlocked.Decrement(ref _unsaved);
            }
        }
    }
}
