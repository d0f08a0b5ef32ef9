using System.Runtime.CompilerServices;

namespace RocketAspire.Store;

internal enum FlushMode
{
    /// <summary>In the page cache: survives the process; synced to the device every <see cref="StoreOptions.FlushIntervalMs"/>.</summary>
    Async,

    /// <summary>On the device: survives loss of power. Many appends share one fsync.</summary>
    Sync,
}

internal enum ConfirmMode
{
    /// <summary>Bytes are confirmed as soon as they are stored, as the flush mode defines it.</summary>
    WhenStored,

    /// <summary>Only <see cref="MessageStore.SetConfirmOffset"/> moves it (Raft's commit index).</summary>
    Manual,
}

/// <summary>Settings of one store folder. Sizes in bytes, times in milliseconds.</summary>
/// <remarks>
/// Defaults are those of
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/store/src/main/java/org/apache/rocketmq/store/config/MessageStoreConfig.java
/// </remarks>
internal sealed record StoreOptions
{
    /// <summary>storePathRootDir: holds checkpoint, abort, lock, consumequeue/, index/, config/.</summary>
    public required string RootDirectory { get; init; }

    /// <summary>storePathCommitLog; <c>commitlog</c> in the root when null.</summary>
    public string? CommitLogDirectory { get; init; }

    /// <summary>mappedFileSizeCommitLog. At least 4 KiB; files are sparse, so a large size costs nothing.</summary>
    public long CommitLogFileSizeBytes
    {
        get;
        init => field = Checked(value, value >= 4096, "mappedFileSizeCommitLog must be at least 4096 bytes.");
    } = 1L << 30;

    /// <summary>mappedFileSizeConsumeQueue: a multiple of 20 bytes, the size of an entry.</summary>
    public int ConsumeQueueFileSizeBytes
    {
        get;
        init => field =
            Checked(value, value > 0 && value % 20 == 0, "mappedFileSizeConsumeQueue must be a multiple of 20 bytes, 6000000 by default.");
    } = 6_000_000;

    /// <summary>Files of consume queues that are open at once; null: half of what the process may open.</summary>
    public int? MaxOpenQueueFiles { get; init; }

    public FlushMode Flush { get; init; } = FlushMode.Async;

    /// <summary>flushIntervalCommitLog: pause between background flushes with <see cref="FlushMode.Async"/>.</summary>
    public int FlushIntervalMs
    {
        get;
        init => field = Checked(value, value > 0, "flushIntervalCommitLog must be at least 1 ms.");
    } = 500;

    /// <summary>
    /// How often queues and index are synced and the restart point moves. Recovery after a kill reads what was written since.
    /// </summary>
    public int CheckpointIntervalMs
    {
        get;
        init => field = Checked(value, value > 0, "The checkpoint interval must be at least 1 ms.");
    } = 10_000;

    /// <summary>maxMessageSize: of a message's body, and of a batch's whole body.</summary>
    public int MaxMessageSizeBytes
    {
        get;
        init => field = Checked(value, value is > 0 and <= 1 << 29, "maxMessageSize must be between 1 and 536870912 bytes.");
    } = 4 * 1024 * 1024;

    public ConfirmMode Confirm { get; init; } = ConfirmMode.WhenStored;

    /// <summary>messageIndexEnable: keep the hash index by KEYS and UNIQ_KEY.</summary>
    public bool IndexEnabled { get; init; } = true;

    /// <summary>maxHashSlotNum of an index file.</summary>
    public int IndexSlots
    {
        get;
        init => field = Checked(value, value > 0, "maxHashSlotNum must be at least 1.");
    } = 5_000_000;

    /// <summary>maxIndexNum: entries of an index file.</summary>
    public int IndexEntries
    {
        get;
        init => field = Checked(value, value > 1, "maxIndexNum must be at least 2.");
    } = 20_000_000;

    /// <summary>messageDelayLevel as milliseconds, level 1 first: what a scheduled message's queue entry is computed from.</summary>
    public IReadOnlyList<long> DelayLevelsMs { get; init; } =
    [
        1_000, 5_000, 10_000, 30_000, 60_000, 120_000, 180_000, 240_000, 300_000, 360_000, 420_000, 480_000, 540_000, 600_000,
        1_200_000, 1_800_000, 3_600_000, 7_200_000,
    ];

    /// <summary>
    /// Names the running boot of the machine; the default asks the system, and is empty when that doesn't tell.
    /// </summary>
    public Func<string>? BootId { get; init; }

    /// <summary>
    /// Whether another node holds this log and sends what it lacks. A start that meets damage behind the restart point then cuts the
    /// log there, so that the damaged messages return too. Otherwise it keeps the records behind the damage.
    /// </summary>
    public Func<bool>? HasOtherCopy { get; init; }

    internal bool CanCopyLogBack() => Confirm == ConfirmMode.Manual || HasOtherCopy?.Invoke() == true;

    private static T Checked<T>(T value, bool isValid, string rule, [CallerMemberName] string property = "") =>
        isValid ? value : throw new ArgumentOutOfRangeException(property, value, rule);
}
