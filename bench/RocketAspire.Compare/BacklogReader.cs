using System.Diagnostics;
using RocketAspire.Client;

namespace RocketAspire.Compare;

/// <summary>Reads a topic from its start with a push consumer in its default settings, again and again as a new group.</summary>
internal sealed class BacklogReader(Cluster cluster, string topic, long messages)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    /// <returns>Messages per second, and what each one cost.</returns>
    public async Task<(double Rate, Cost Cost)> MeasureAsync(Timing timing, CancellationToken stop)
    {
        await ReadForAsync(TimeSpan.FromSeconds(timing.ReadWarmupSeconds), stop).ConfigureAwait(false);
        var before = Cost.SoFar(cluster);
        var (read, took) = await ReadForAsync(TimeSpan.FromSeconds(timing.Seconds), stop).ConfigureAwait(false);
        return (read / took.TotalSeconds, Cost.SoFar(cluster).PerMessage(before, read));
    }

    private async Task<(long Read, TimeSpan Took)> ReadForAsync(TimeSpan time, CancellationToken stop)
    {
        var (read, took) = (0L, TimeSpan.Zero);
        while (time - took > time / 20)
        {
            var pass = await ReadOnceAsync(time - took, stop).ConfigureAwait(false);
            (read, took) = (read + pass.Read, took + pass.Took);
        }

        return (read, took);
    }

    /// <summary>The time runs from the first message to the last one, or to the limit.</summary>
    private async Task<(long Read, TimeSpan Took)> ReadOnceAsync(TimeSpan limit, CancellationToken stop)
    {
        var received = 0L;
        var first = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
        var last = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var consumer = await RocketMQConsumer.StartAsync(
            new RocketMQConsumerOptions
            {
                NameServers = cluster.NameServers,
                Group = $"comparison-{Guid.NewGuid():N}",
                Subscriptions = [topic],
                ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
            },
            (_, _) =>
            {
                var count = Interlocked.Increment(ref received);
                if (count == 1) first.SetResult(Stopwatch.GetTimestamp());
                if (count == messages) last.SetResult();
                return ValueTask.FromResult(ConsumeResult.Success);
            },
            stop
        ).ConfigureAwait(false);
        await using (consumer.ConfigureAwait(false))
        {
            var began = await first.Task.WaitAsync(Patience, stop).ConfigureAwait(false);
            await last.Task.WaitAsync(limit, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            stop.ThrowIfCancellationRequested();
            return (Volatile.Read(ref received), Stopwatch.GetElapsedTime(began));
        }
    }
}
