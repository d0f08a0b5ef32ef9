using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Writing;
using RocketAspire.Store;

namespace RocketAspire.Broker.Popping;

/// <summary>Moves messages whose invisible time is over to their group's retry topic. It runs only on a master or leader.</summary>
/// <remarks>
/// <para>Invisible times follow the wall clock, so a clock that is set back extends them.</para>
/// <para>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/broker/src/main/java/org/apache/rocketmq/broker/processor/PopReviveService.java
/// </para>
/// </remarks>
internal sealed class PopReviver(
    PopLedger ledger, PopRetryWriter retries, MessageStore store, MessageWriter writer, LiveOptions liveOptions, TimeProvider time,
    ILogger logger)
{
    private const int BatchMessages = 1000;
    private static readonly TimeSpan FlushWait = TimeSpan.FromSeconds(5);

    private const long RetryMs = 1000;

    private readonly LogInterval _refusals = new(time, TimeSpan.FromMinutes(1));

    public async Task ReviveDueAsync(long nowMs, CancellationToken stop)
    {
        var dueUntil = nowMs - (long)liveOptions.Current.Pop.ReviveGrace.TotalMilliseconds;
        while (await ReviveAsync(dueUntil).ConfigureAwait(false) && !stop.IsCancellationRequested)
        {
            // More messages may be due.
        }

        ledger.CommitOffsets();
    }

    /// <summary>One batch: false when nothing was due, or it could not be written.</summary>
    private async Task<bool> ReviveAsync(long dueUntilMs)
    {
        // On a full disk what is due waits.
        if (!writer.AcceptsWrites(out _)) return false;
        var revived = new List<(CheckPoint CheckPoint, List<long> Messages)>();
        var count = 0;
        AppendResult? last = null;
        var failed = false;
        while (!failed && count < BatchMessages && ledger.TakeDue(dueUntilMs) is { } due)
        {
            var messages = ledger.OffsetsLeft(due);
            var done = new List<long>(messages.Count);
            foreach (var message in messages)
            {
                var result = retries.Write(due, message, out var mustWait);
                // It stays due, and the others go on.
                if (mustWait) continue;
                if (result is { } written)
                {
                    if (IsRefusedForGood(due, message, written.Status)) continue;
                    failed = !written.IsOk;
                    if (failed) break;
                    last = result;
                }

                done.Add(message);
            }

            if (done.Count < messages.Count) ledger.PutOff(due, dueUntilMs + RetryMs);
            count += done.Count;
            revived.Add((due, done));
        }

        if (revived.Count == 0) return false;
        // The group's offset may pass the messages only when their copies are as durable as they were. Otherwise they are copied again.
        var isSafe = last is not { } copy || await IsSafeAsync(copy).ConfigureAwait(false);
        foreach (var (checkPoint, messages) in revived)
        {
            if (!isSafe || !ledger.TryFinish(checkPoint.Key, messages)) ledger.PutOff(checkPoint, dueUntilMs + RetryMs);
        }

        return isSafe && !failed;
    }

    /// <summary>
    /// Whether the log refuses only this message, as after a change to smaller log files. The message stays due, and the others continue.
    /// </summary>
    private bool IsRefusedForGood(CheckPoint checkPoint, long message, AppendStatus status)
    {
        if (status is not (AppendStatus.MessageTooLarge or AppendStatus.PropertiesTooLarge or AppendStatus.TopicTooLong))
        {
            return false;
        }

        var key = checkPoint.Key;
        if (_refusals.TryBegin(out _)) Log.RetryRefused(logger, message, key.Topic, key.QueueId, key.Group, status.ToString());
        return true;
    }

    private async Task<bool> IsSafeAsync(AppendResult last)
    {
        // A stop doesn't cancel the wait, so that these messages are marked as done and not repeated after the restart.
        var stored = await writer.WaitStoredAsync(last, ledger.ReviveTopic, CancellationToken.None).ConfigureAwait(false);
        return stored is not ResponseCode.ServiceNotAvailable
            && await store.WaitFlushedAsync(last.EndOffset, FlushWait, CancellationToken.None).ConfigureAwait(false);
    }
}
