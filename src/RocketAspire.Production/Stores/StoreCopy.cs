using RocketAspire.Production.Failures;

namespace RocketAspire.Production.Stores;

/// <summary>Streams the files of a running survivor into an emptied store. What it copies depends on the target's role.</summary>
internal sealed class StoreCopy(NodeStore source, NodeStore target, TimeProvider time, Action<string> say)
{
    private static readonly TimeSpan BetweenLines = TimeSpan.FromSeconds(5);

    /// <summary>
    /// These tables describe the files of one node. With a leader's timer checkpoint, a replica would take its empty timers for complete.
    /// </summary>
    private static readonly string[] OfOneNode =
        ["--exclude=config/timer*", "--exclude=config/rocketaspire.*", "--exclude=config/replication.json*"];

    private readonly long _start = time.GetTimestamp();
    private TimeSpan _nextLine = BetweenLines;
    private long _expectedBytes;
    private long _copiedBytes;

    /// <summary>False for a node that must get the log from its leader, together with the epochs.</summary>
    public bool CopiesLog { get; init; } = true;

    public static string Size(long bytes) => bytes >= 10L << 30 ? $"{bytes >> 30} GB" : $"{(bytes + (1 << 20) - 1) >> 20} MB";

    /// <summary>The files with messages. A broker creates its next file in advance.</summary>
    /// <exception cref="ToolException">They aren't the whole log.</exception>
    public static List<ListedFile> FilesUpTo(long logEnd, StoreState state, NodeStore store)
    {
        var files = state.Log.Where(file => file.Start < logEnd).ToList();
        var reachesEnd = logEnd <= (files.LastOrDefault()?.End ?? 0);
        var hasGap = files.Zip(files.Skip(1)).Any(static pair => pair.First.End != pair.Second.Start);
        if (reachesEnd && !hasGap) return files;
        throw new ToolException(ToolExit.Failed, $"{string.Join(", ", store.LogFolders)} lacks files of the log of {store.Name}, which "
            + $"ends at byte {logEnd}; check --prefix, and that the node runs with the recorded storePathCommitLog");
    }

    public static long LogBytes(StoreState state, long logEnd) => state.Log.Count == 0 ? 0 : Math.Max(0, logEnd - state.Log[0].Start);

    /// <param name="logEnd">Where the source's log has ended before <paramref name="state"/> was read.</param>
    public async Task RunAsync(StoreState state, long logEnd)
    {
        var broker = target.Node.Broker!;
        if (CopiesLog) _expectedBytes += LogBytes(state, logEnd);
        if (broker.IsMaster) _expectedBytes += state.OtherBytes;
        if (CopiesLog) await CopyLogAsync(FilesUpTo(logEnd, state, source), logEnd);
        // Only the queues of a slave without a master stand still. Each other copy builds its own from the log.
        if (broker.IsMaster) await PipeAsync(["send_derived"], target.Root);
        // Last, so that the offsets include what groups have read from the survivor meanwhile.
        await PipeAsync(["send_tables", .. broker.IsMaster ? [] : OfOneNode], target.Root);
    }

    /// <summary>Makes the copy durable, and lets the broker start on it.</summary>
    /// <param name="hasAllQueues">Whether the copied queues list each record of the log.</param>
    public async Task FinishAsync(bool hasAllQueues)
    {
        // DLedger builds its queues as the leader commits the log.
        var isClean = hasAllQueues || (CopiesLog && target.Node.Broker!.IsDLedger);
        await target.RunAsync("finish", isClean ? "clean" : "unclean");
        var seconds = time.GetElapsedTime(_start).TotalSeconds;
        say(FormattableString.Invariant($"copied {Size(_copiedBytes)} from {source.Name} to {target.Name} in {seconds:0.0} s"));
    }

    private async Task CopyLogAsync(List<ListedFile> files, long logEnd)
    {
        if (files.Count == 0) return;
        foreach (var part in files.GroupBy(file => (From: source.LogFolders[file.Folder], To: FolderOf(file))))
            await PipeAsync(["pack", part.Key.From, .. part.Select(static file => file.Name)], part.Key.To);

        var copied = await target.InspectAsync();
        var missing = files.ExceptBy(copied.Log.Select(RangeOf), RangeOf).FirstOrDefault();
        if (missing is not null) throw new ToolException(ToolExit.Failed, $"{source.Name} has deleted {missing.Name} during the copy");
        await target.RunAsync("cut_log", copied.Log[^1].Path, $"{logEnd - files[^1].Start}");

        static (long, long) RangeOf(ListedFile file) => (file.Start, file.End);
    }

    /// <summary>A log on several disks uses them in turn. A DLedger node can also have the log of its time as a master.</summary>
    private string FolderOf(ListedFile file)
    {
        var isPlainLog = source.WritableLogFolders.Except(source.DLedgerFolders).Contains(source.LogFolders[file.Folder]);
        var folders = target.Node.Broker!.IsDLedger && !isPlainLog ? target.DLedgerFolders : target.WritableLogFolders;
        return folders[(int)(file.Start / file.Bytes % folders.Count)];
    }

    private async Task PipeAsync(string[] sending, string folder)
    {
        using var receiver = target.Start("receive", folder);
        using var sender = source.Start(sending);
        await sender.PipeToAsync(receiver, Count);
    }

    private void Count(int bytes)
    {
        _copiedBytes += bytes;
        var elapsed = time.GetElapsedTime(_start);
        if (elapsed < _nextLine) return;
        _nextLine = elapsed + BetweenLines;
        var rate = Size((long)(_copiedBytes / elapsed.TotalSeconds));
        say($"copying to {target.Name}: {Size(_copiedBytes)} of about {Size(Math.Max(_expectedBytes, _copiedBytes))}, {rate}/s");
    }
}
