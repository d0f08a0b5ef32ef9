namespace RocketAspire.Store.Log;

/// <summary>Writes zeros behind the end of a log that is synced often, so that its next records replace blocks that exist.</summary>
/// <remarks>
/// <para>
/// A sync of new blocks must also write the file system's own tables, which takes longer than the data. The zeros change no content: that
/// part of the file reads as zeros anyway. For one thread.
/// </para>
/// <para>Only a store with SYNC_FLUSH does this. A failed write of zeros fails no message.</para>
/// </remarks>
internal sealed class ZeroedRoom(CommitLog log)
{
    private const int StepBytes = 512 * 1024;

    /// <summary>
    /// The number of syncs before zeros are written, so that an idle log takes no extra space and a full disk isn't retried at once.
    /// </summary>
    private const int SyncsBefore = 64;

    /// <summary>A larger sync gains less than it costs to write its blocks twice.</summary>
    private const int LargestSync = StepBytes / 4;

    private static readonly Lazy<byte[]> Zeros = new(static () => new byte[StepBytes]);

    private long _end;
    private int _smallSyncs;

    /// <summary>A sync has made so many more bytes durable. The caller holds no lock.</summary>
    public void Synced(long bytes)
    {
        if (bytes is <= 0 or > LargestSync) return;
        if (_smallSyncs < SyncsBefore) _smallSyncs++;
        else if (!Covers(log.RawEnd + (2 * bytes))) Extend();
    }

    // Zeros that lie further ahead than two steps were written before a cut, which has removed them.
    private bool Covers(long offset) => offset <= _end && _end - offset <= 2 * StepBytes;

    private void Extend()
    {
        lock (log.Gate)
        {
            // Under the log's lock no record is written behind this end.
            var from = Covers(log.RawEnd) ? _end : log.RawEnd;
            var length = (int)Math.Min(StepBytes, log.Files.EndOfFiles - from);
            if (length <= 0) return;
            try
            {
                log.Files.Write(from, Zeros.Value.AsSpan(0, length));
                _end = from + length;
            }
            catch (Exception e) when (e is IOException or ObjectDisposedException)
            {
                // An append meets the same error and reports it.
                _smallSyncs = 0;
            }
        }
    }
}
