using RocketAspire.Client.Common;

namespace RocketAspire.Clusters.Drills;

/// <param name="SentAt">The timestamp of the attempt that succeeded.</param>
/// <param name="At">The timestamp of the answer.</param>
internal sealed record DrillReceipt(int Number, string Address, long SentAt, long At);

/// <summary>Sends numbered messages one after the other. After a failure it asks for the route again, as our producers do.</summary>
internal sealed class DrillWriter(DrillQueue queue, TimeProvider time)
{
    private static readonly TimeSpan BetweenSends = TimeSpan.FromMilliseconds(10);

    /// <summary>The default of Apache's producers.</summary>
    private static readonly TimeSpan SendTimeout = TimeSpan.FromSeconds(3);

    private readonly List<DrillReceipt> _receipts = [];
    private string? _master;
    private int _next;
    private volatile string _lastFailure = "no send has failed";

    public IReadOnlyList<DrillReceipt> Receipts
    {
        get
        {
            lock (_receipts) return [.. _receipts];
        }
    }

    public string LastFailure => _lastFailure;

    /// <summary>The longest time without an acknowledgement, from the last one before a stop to the first one after it.</summary>
    public TimeSpan PauseAround(long stopBegan, long stopEnded)
    {
        var receipts = Receipts.ToList();
        var first = receipts.FindLastIndex(receipt => receipt.At <= stopBegan);
        var last = receipts.FindIndex(receipt => receipt.SentAt >= stopEnded);
        return Enumerable.Range(first, last - first).Max(index => time.GetElapsedTime(receipts[index].At, receipts[index + 1].At));
    }

    public async Task RunAsync(CancellationToken token)
    {
        while (!token.IsCancellationRequested)
        {
            await TrySendAsync(token).ConfigureAwait(false);
            await Task.Delay(BetweenSends, time, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>The end of the writer doesn't cancel a send, because the repeated send would count as the cluster's duplicate.</summary>
    private async Task TrySendAsync(CancellationToken token)
    {
        try
        {
            _master ??= await queue.MasterAsync(token).ConfigureAwait(false);
            using var timeout = new CancellationTokenSource(SendTimeout, time);
            var sentAt = time.GetTimestamp();
            var sent = await queue.SendAsync(_master, _next, timeout.Token).ConfigureAwait(false);
            // A message that the broker has stored without its replica isn't sent again, and isn't missed if it is lost.
            var number = _next++;
            if (!sent.IsAcknowledged)
            {
                _lastFailure = $"the broker answers {sent.Status}";
                return;
            }

            lock (_receipts) _receipts.Add(new(number, _master, sentAt, time.GetTimestamp()));
        }
        catch (Exception e) when (e is OperationCanceledException || Failures.IsCluster(e))
        {
            _lastFailure = e is OperationCanceledException ? $"no answer within {SendTimeout.TotalSeconds:0} s" : e.Message;
            _master = null;
        }
    }
}
