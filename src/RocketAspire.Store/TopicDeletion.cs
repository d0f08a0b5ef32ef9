using RocketAspire.Store.Log;
using RocketAspire.Store.Queues;
using RocketAspire.Store.Recovery;

namespace RocketAspire.Store;

/// <summary>
/// Takes topics' queues away. The messages stay in the log until its files go, but no consumer reads them, and a topic of the same name
/// begins
/// at 0.
/// </summary>
/// <remarks>
/// <para>
/// A deletion is a record in the log. Each node that builds queues from the log (this broker, its slaves, a later start) drops the topic's
/// queues at that record. A power loss is therefore harmless: with the record the topic is deleted, without it the topic exists, and later
/// messages never belong to the old topic.
/// </para>
/// <para>An Apache slave doesn't know this record. It keeps the old queues, as it does behind Apache's master.</para>
/// </remarks>
internal sealed class TopicDeletion
{
    private readonly CommitLog _log;
    private readonly GroupCommit _commit;
    private readonly Dispatcher _dispatcher;
    private readonly Checkpointer _checkpointer;
    private readonly Action _appended;
    private readonly TimeProvider _time;

    internal TopicDeletion(CommitLog log, GroupCommit commit, Dispatcher dispatcher, Checkpointer checkpointer, TimeProvider time)
    {
        _log = log;
        _commit = commit;
        _dispatcher = dispatcher;
        _checkpointer = checkpointer;
        _time = time;
        _appended = commit.Request;
    }

    /// <summary>
    /// Appends the record. What is appended to the topic afterwards belongs to a new one; the old queues go when the record is confirmed.
    /// </summary>
    public AppendResult Begin(string topic)
    {
        var result = _log.Append(LogMarker.OfDeletion(topic));
        if (result.IsOk) _appended();
        return result;
    }

    /// <summary>
    /// Returns true when the queues are durably deleted, and false after the timeout; they are then deleted later. Cancelling only stops
    /// the waiting.
    /// </summary>
    /// <param name="record">What <see cref="Begin"/> answered.</param>
    /// <param name="timeout">Covers confirming, syncing and deleting.</param>
    /// <exception cref="StoreException">The log can't be synced.</exception>
    public async ValueTask<bool> CompleteAsync(AppendResult record, TimeSpan timeout, CancellationToken ct)
    {
        var started = _time.GetTimestamp();
        try
        {
            await _dispatcher.WaitPassedAsync(record.EndOffset, ct).AsTask().WaitAsync(timeout, _time, ct);
        }
        catch (TimeoutException)
        {
            return false;
        }

        var left = timeout - _time.GetElapsedTime(started);
        if (!await _commit.WaitAsync(record.EndOffset, left > TimeSpan.Zero ? left : TimeSpan.Zero, ct)) return false;
        // The next start need not count the queues anew.
        await Task.Run(() => _checkpointer.Run(clean: false, force: true), ct);
        return true;
    }
}
