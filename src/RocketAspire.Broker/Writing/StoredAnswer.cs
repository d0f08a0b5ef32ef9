using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Replication;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Stats;
using RocketAspire.Store;

namespace RocketAspire.Broker.Writing;

/// <summary>What a producer is answered once its message is in the log: whether disk and slaves have it, too.</summary>
internal sealed class StoredAnswer(
    FlushWaiters flushes, IReplicatedWrites replication, LiveOptions liveOptions, BrokerCounters counters, TimeProvider time,
    ILogger logger)
{
    /// <summary>What is answered with code 1 when it isn't known what becomes of a message that is in the log.</summary>
    public const string MayBeStored =
        "this broker was replaced as leader, no majority of its group answered, or its disk failed: the message may have been stored";

    private readonly LogInterval _notSafe = new(time, TimeSpan.FromSeconds(10));

    /// <summary>
    /// Waits for disk and replicas together. The result is a response code: 0, 10 (disk too slow), 11 (no slave), 12 (slave too slow),
    /// 1 (the disk failed, a Raft group's leader was replaced or saw no majority: the message may stay or go). Never 14, which
    /// says that nothing was stored.
    /// </summary>
    public ValueTask<int> WaitAsync(AppendResult result, string topic, int messages, bool onlyAnswers, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        var replicated = replication.WaitReplicatedAsync(result, cancellationToken, onlyAnswers);
        var flushed = replication.CoversDisk || liveOptions.Current.Store.Flush == FlushMode.Async
            ? new(ResponseCode.Success)
            : flushes.WaitAsync(result.EndOffset, onlyAnswers, cancellationToken);
        if (flushed is { IsCompletedSuccessfully: true, Result: ResponseCode.Success }
            && replicated is { IsCompletedSuccessfully: true, Result: ReplicationAck.Ok })
        {
            counters.PutTimes.Add(TimeSpan.Zero, messages);
            return ValueTask.FromResult(ResponseCode.Success);
        }

        return WaitBothAsync(result, flushed, replicated, topic, messages, began);
    }

    private async ValueTask<int> WaitBothAsync(
        AppendResult result, ValueTask<int> flushed, ValueTask<ReplicationAck> replicated, string topic, int messages, long began)
    {
        var code = await flushed.ConfigureAwait(false);

        // A replication problem is reported even if the disk was slow too, as in Apache. A log that can't be synced overrides both.
        var ack = await replicated.ConfigureAwait(false);
        if (ack != ReplicationAck.Ok && code != ResponseCode.SystemError)
        {
            code = ack switch
            {
                ReplicationAck.SlaveNotAvailable => ResponseCode.SlaveNotAvailable,
                ReplicationAck.SlaveTimeout => ResponseCode.FlushSlaveTimeout,
                _ => ResponseCode.SystemError,
            };
        }

        counters.PutTimes.Add(time.GetElapsedTime(began), messages);
        if (code != ResponseCode.Success && _notSafe.TryBegin(out var leftOut))
            Log.NotSafe(logger, Describe(code), topic, result.EndOffset, leftOut);
        return code;
    }

    private static string Describe(int code) => code switch
    {
        ResponseCode.FlushDiskTimeout => "the disk did not sync in time",
        ResponseCode.SlaveNotAvailable => "no slave is near enough",
        ResponseCode.FlushSlaveTimeout => "the slave did not answer in time",
        _ => MayBeStored,
    };
}
