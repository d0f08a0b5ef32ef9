using RocketAspire.Client.Common;
using RocketAspire.Protocol;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client.Popping;

/// <summary>
/// Joins the acknowledgements of one source that are ready at the same moment. None waits for a timer or for an earlier request, and each
/// caller gets the broker's answer.
/// </summary>
/// <remarks>
/// Apache's broker writes the check points of a request one after the other, and a synchronous master waits for a dead slave each time.
/// So it gets one request for each check point. Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/broker/src/main/java/org/apache/rocketmq/broker/processor/AckMessageProcessor.java
/// </remarks>
internal sealed class AcknowledgementBatches(PopSession session, string topic, string brokerName)
{
    // A batch has one bit for each offset from the check point's start, and a filter can leave wide gaps.
    private const int WidestSpan = 8192;

    private readonly Lock _gate = new();

    // By check point, or by the default for all of them. Used under _gate.
    private readonly Dictionary<CheckPoint, Batch> _open = [];
    private volatile Master? _master;

    /// <summary>Learns from the answer to a pop whether the node takes batches.</summary>
    public void Learn(string address, RemotingCommand answer)
    {
        if (_master is { } known && (known.Address, known.Version) == (address, answer.Version)) return;
        var isEngine = answer is { Version: RocketMQVersion.V4_9_8, Language: LanguageCode.Dotnet };
        _master = new(address, answer.Version, isEngine, isEngine || ApacheRelease.OfResponse(answer)?.HasBatchAcks == true);
    }

    /// <summary>
    /// Returns the broker's successful answer. Null: the caller must acknowledge alone, which also tells it the reason of a refusal.
    /// </summary>
    /// <param name="receipt">The receipt of an unordered pop.</param>
    public async Task<RemotingCommand?> TrySendAsync(string address, PopReceipt receipt, TimeSpan timeout)
    {
        var fits = receipt is { Retry: 0, IsOrder: false } && receipt.QueueOffset - receipt.StartOffset is >= 0 and < WidestSpan;
        if (!fits || _master is not { TakesBatches: true } master || master.Address != address) return null;
        var key = master.IsEngine ? default : CheckPoint.Of(receipt);
        Batch? batch;
        lock (_gate)
        {
            if (!_open.TryGetValue(key, out batch)) _open[key] = batch = new();
            batch.Receipts.Add(receipt);
            batch.Answer ??= SendAsync(master, key, batch.Receipts, timeout);
        }

        return await batch.Answer.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
    }

    private async Task<RemotingCommand?> SendAsync(Master master, CheckPoint key, List<PopReceipt> receipts, TimeSpan timeout)
    {
        // The end of the thread pool's common queue: the workers that can run now get their turn first.
        await Task.Factory.StartNew(static () => { }, CancellationToken.None, TaskCreationOptions.PreferFairness, TaskScheduler.Default)
            .ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        lock (_gate) _open.Remove(key);
        if (receipts.Count == 1) return null;
        var body = new BatchAckBody(brokerName, [.. receipts.GroupBy(CheckPoint.Of, ToEntry)]);
        var request = session.Request(RequestCode.BatchAckMessage, new ExtFields().For(brokerName), body.Encode());
        var answer = await session.Client.Connection.AskAsync(master.Address, request, CancellationToken.None, timeout)
            .ConfigureAwait(false);
        if (answer.Code == ResponseCode.RequestCodeNotSupported) _master = master with { TakesBatches = false };
        return answer.Code == ResponseCode.Success ? answer : null;
    }

    private BatchAck ToEntry(CheckPoint point, IEnumerable<PopReceipt> receipts) => new(
        session.Settings.Group, topic, "0", point.StartOffset, point.QueueId, point.ReviveQid, point.PopTime, point.InvisibleTime,
        [.. receipts.Select(static receipt => receipt.QueueOffset)]);

    private sealed record Master(string Address, int Version, bool IsEngine, bool TakesBatches);

    private readonly record struct CheckPoint(int QueueId, long StartOffset, long PopTime, long InvisibleTime, int ReviveQid)
    {
        public static CheckPoint Of(PopReceipt receipt) =>
            new(receipt.QueueId, receipt.StartOffset, receipt.PopTime, receipt.InvisibleTime, receipt.ReviveQid);
    }

    private sealed class Batch
    {
        public List<PopReceipt> Receipts { get; } = [];

        public Task<RemotingCommand?>? Answer { get; set; }
    }
}
