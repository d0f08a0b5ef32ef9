namespace RocketAspire.Store;

/// <summary>How log, flush thread and dispatcher report to the store that owns them. No call may block.</summary>
internal interface IStoreListener
{
    /// <summary>The log has grown by an append or a copy. Called outside the log's lock.</summary>
    void OnAppended();

    /// <summary>The log could not undo a failed write, so nothing more may be stored.</summary>
    void OnLogBroken(Exception cause);

    /// <summary>The flushed offset moved, or the log became poisoned. Called on the thread that synced.</summary>
    void OnFlushed();

    void OnArrived(MessageArrival arrival);
}
