using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.Consuming;

/// <summary>Logs how many messages wait for a group that starts at the first one, in one line for each topic and broker.</summary>
/// <remarks>Brokers answer with offset 0 for a young queue without an offset, so each queue at 0 counts as unread.</remarks>
internal sealed class FirstStartReport(ConsumerGroupCalls calls, ILogger logger)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<MessageQueue, Task> _reports = [];

    /// <summary>Counts each queue once. The caller reads the queue only afterwards, because its progress would hide the messages.</summary>
    /// <param name="others">The topic's queues. Those of the same broker are counted with this one.</param>
    public Task ReportAsync(MessageQueue queue, IEnumerable<MessageQueue> others)
    {
        if (!logger.IsEnabled(LogLevel.Information)) return Task.CompletedTask;
        lock (_gate)
        {
            if (_reports.TryGetValue(queue, out var known)) return known;
            var queues = others.Where(other => other.BrokerName == queue.BrokerName).Union([queue]).ToList();
            queues.RemoveAll(_reports.ContainsKey);
            var report = Task.Run(() => ReportAsync(queues));
            foreach (var counted in queues) _reports[counted] = report;
            return report;
        }
    }

    private async Task ReportAsync(List<MessageQueue> queues)
    {
        var counts = await Task.WhenAll(queues.Select(CountAsync)).ConfigureAwait(false);
        var (total, filled) = (counts.Sum(), counts.Count(static count => count > 0));
        if (total > 0) Log.StartsAtFirstMessage(logger, calls.Group, queues[0].Topic, queues[0].BrokerName, total, filled);
    }

    private async Task<long> CountAsync(MessageQueue queue)
    {
        try
        {
            if (await calls.QueryOffsetAsync(queue, CancellationToken.None).ConfigureAwait(false) is not (0 or -1)) return 0;
            var end = await calls.MaxOffsetAsync(queue, CancellationToken.None).ConfigureAwait(false);
            return end == 0 ? 0 : end - await calls.MinOffsetAsync(queue, CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception e) when (Failures.IsCluster(e) || e is ObjectDisposedException)
        {
            // The consumer's own requests report the failure.
            return 0;
        }
    }
}
