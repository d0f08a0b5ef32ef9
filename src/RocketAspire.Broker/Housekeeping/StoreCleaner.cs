using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Replication;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Housekeeping;

/// <summary>
/// Deletes old log files with their queue and index entries, when <see cref="RetentionPlan"/> or the log's size says so and no part of the
/// broker needs them. It logs the messages that it deletes before they were consumed.
/// </summary>
/// <remarks>The size limit deletes whole files of the usual size, so that a temporary store also opens as a kept one.</remarks>
internal sealed class StoreCleaner(
    MessageStore store,
    IReplicatedWrites writes,
    DiskGauge gauge,
    ReplicatedTables tables,
    LiveOptions liveOptions,
    TimeProvider time,
    ILogger logger
) : IAsyncDisposable
{
    // After one request to delete, Apache's broker deletes expired files in this many rounds.
    private const int LooksWhenAsked = 20;
    private static readonly TimeSpan FirstLook = TimeSpan.FromMinutes(1);

    /// <summary>The size limit leaves unconsumed messages for this long, so that the backlog of a load test survives.</summary>
    private static readonly TimeSpan LeastUnconsumedAge = TimeSpan.FromHours(1);

    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _timerGate = new();

    // Under _timerGate.
    private ITimer? _timer;
    private TimeSpan _interval;

    private Task _running = Task.CompletedTask;
    private int _busy;
    private int _asked;
    private string? _heldBy;
    private bool _hasLoggedLimit;
    private bool _hasWaitedForEnds;

    public void Start()
    {
        lock (_timerGate)
        {
            _interval = liveOptions.Current.Retention.CleanResourceInterval;
            _timer = time.CreateTimer(static cleaner => ((StoreCleaner)cleaner!).Look(), this, FirstLook, _interval);
        }

        liveOptions.Changed += FollowInterval;
    }

    /// <summary>Deletes expired files now, at any hour.</summary>
    public void Ask()
    {
        Volatile.Write(ref _asked, LooksWhenAsked);
        Look();
    }

    /// <summary>
    /// Deletes the expired queues of unknown topics. Queues of known and internal topics stay, so that their offsets remain valid.
    /// </summary>
    public Task<int> DeleteExpiredQueuesAsync() =>
        store.Retention.DeleteExpiredQueuesAsync(topic => !TopicNames.IsSystem(topic) && tables.Topics.Find(topic) is null);

    public async ValueTask DisposeAsync()
    {
        liveOptions.Changed -= FollowInterval;
        if (_timer is not null) await _timer.DisposeAsync().ConfigureAwait(false);
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        _stop.Dispose();
    }

    private void FollowInterval()
    {
        lock (_timerGate)
        {
            var interval = liveOptions.Current.Retention.CleanResourceInterval;
            if (interval == _interval) return;
            _interval = interval;
            _timer!.Change(interval, interval);
        }
    }

    private void Look()
    {
        // The previous round may still be running.
        if (_stop.IsCancellationRequested || Interlocked.Exchange(ref _busy, 1) != 0) return;
        _running = Task.Run(CleanAsync);
    }

    private async Task CleanAsync()
    {
        try
        {
            await CleanOnceAsync().ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // The broker stops.
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ObjectDisposedException)
        {
            Log.BackgroundFailed(logger, "Deleting old log files", e.Message, e);
        }
        finally
        {
            Volatile.Write(ref _busy, 0);
        }
    }

    private async Task CleanOnceAsync()
    {
        var options = liveOptions.Current.Retention;
        var isAsked = Volatile.Read(ref _asked) > 0 && Interlocked.Decrement(ref _asked) >= 0;
        var plan = RetentionPlan.Make(options, time.GetLocalNow(), gauge.Look(), isAsked);
        if (store.MinPhysicalOffset > 0) KeepQueueEnds();
        if (!plan.IsTime && !IsLogLarger(options.CommitLogSizeLimit)) return;
        var deleted = 0;
        foreach (var file in store.Retention.OldestFiles(options.DeleteFileBatchMax))
        {
            if (!plan.Takes(file, options, time.GetUtcNow()) && !SizeLimitTakes(file, options.CommitLogSizeLimit)) break;
            if (deleted > 0) await Task.Delay(options.DeleteCommitLogFilesInterval, time, _stop.Token).ConfigureAwait(false);
            KeepQueueEnds();
            if (WaitsForQueueEnds(file, plan)) break;
            var isNeeded = store.Retention.LowestNeeded().Offset < file.EndOffset;
            var lost = isNeeded ? "" : UnconsumedMessages.Describe(UnconsumedMessages.Before(file.EndOffset, store, tables));
            if (isNeeded || await store.DeleteBeforeAsync(file.EndOffset).ConfigureAwait(false) < file.EndOffset)
            {
                TellHeld(file, store.Retention.LowestNeeded().Who ?? "what is not flushed or dispatched yet");
                break;
            }

            if (lost.Length > 0) Log.UnconsumedDeleted(logger, file.EndOffset, lost, WhyDeleted(plan, file, options));
            if (!plan.Takes(file, options, time.GetUtcNow()) && !Interlocked.Exchange(ref _hasLoggedLimit, true))
                Log.SizeLimitReached(logger, options.CommitLogSizeLimit);
            _heldBy = null;
            deleted++;
        }

        if (deleted > 0) Log.OldFilesDeleted(logger, deleted, store.MinPhysicalOffset, plan.AtOnce);
        else if (plan.IsShort) Log.NothingToDelete(logger, gauge.Measure().ToString());
    }

    private bool IsLogLarger(long limit) => limit > 0 && store.MaxPhysicalOffset - store.MinPhysicalOffset > limit;

    /// <summary>Unconsumed messages keep their file only up to twice the limit, so that one dead letter can't fill the disk.</summary>
    private bool SizeLimitTakes(LogFile file, long limit)
    {
        if (!IsLogLarger(limit)) return false;
        // A clock that was set back must not keep the file for that long.
        var age = Math.Abs(time.GetUtcNow().ToUnixTimeMilliseconds() - file.LastStored);
        if (IsLogLarger(Math.Min(limit, long.MaxValue / 2) * 2) && age >= LeastUnconsumedAge.TotalMilliseconds) return true;
        if (UnconsumedMessages.Before(file.EndOffset, store, tables).FirstOrDefault().Whose is not { } whose) return true;
        TellHeld(file, $"unconsumed messages of {whose}; above twice the commitLogSizeLimit, they are deleted after an hour");
        return false;
    }

    private string WhyDeleted(RetentionPlan plan, LogFile file, RetentionOptions options) =>
        plan.AtOnce ? "the disk is nearly full; free some space"
        : plan.Takes(file, options, time.GetUtcNow()) ? "they are older than fileReservedTime; raise it to keep messages longer"
        : "the log had twice its commitLogSizeLimit; raise it, or set it to 0, to keep more";

    /// <summary>A full disk must not hold the deletion up. The next look writes the ends, which this node still knows.</summary>
    private void KeepQueueEnds()
    {
        if (writes.AcceptsWrites(out _)) store.Retention.KeepQueueEnds();
    }

    /// <summary>
    /// Any node of a group may lead later, and a node that lags then gets only the files that the leader still has. So the group must have
    /// committed the ends of idle queues before a node deletes their messages. A nearly full disk waits for one round only.
    /// </summary>
    private bool WaitsForQueueEnds(LogFile file, RetentionPlan plan)
    {
        if (liveOptions.Current.Raft is null || store.Retention.HasQueueEndsFrom(file.EndOffset)) return _hasWaitedForEnds = false;
        if (_hasWaitedForEnds && (plan.AtOnce || gauge.Full is not null)) return false;
        if (_hasWaitedForEnds) TellHeld(file, "idle queues, until the leader begins to delete files and the group commits their offsets");
        return _hasWaitedForEnds = true;
    }

    /// <summary>Logs once for each part that holds a file back, not in each round.</summary>
    private void TellHeld(LogFile file, string who)
    {
        if (who == _heldBy) return;
        _heldBy = who;
        Log.OldFilesHeld(logger, file.EndOffset, who);
    }
}
