using System.Globalization;
using RocketAspire.Production.Programs;

namespace RocketAspire.Production.Stores;

/// <param name="Folder">The index of its folder in <see cref="NodeStore.LogFolders"/>.</param>
/// <param name="Start">The offset in the log of its first byte.</param>
/// <param name="Age">The time since its last change.</param>
internal sealed record ListedFile(int Folder, string Path, long Start, long Bytes, TimeSpan Age)
{
    public const int NameLength = 20;

    public string Name => Path[^NameLength..];

    public long End => Start + Bytes;
}

internal sealed record Disk(string Name, long UsedBytes, long FreeBytes)
{
    /// <summary>The used part, 0 to 1, after the disk has got more data.</summary>
    public double RatioWith(long bytes) => (double)(UsedBytes + bytes) / Math.Max(1, UsedBytes + FreeBytes);
}

/// <summary>What the step <c>inspect</c> of <c>store.sh</c> has found.</summary>
/// <param name="Log">From the oldest file to the newest.</param>
/// <param name="LogDisks">One for each folder of the log.</param>
internal sealed record StoreState(IReadOnlyList<ListedFile> Log, Disk Disk, IReadOnlyList<Disk> LogDisks)
{
    private const int Kilobyte = 1024;

    /// <summary>Whether all its files come from an interrupted recovery.</summary>
    public bool IsPartialCopy { get; private init; }

    /// <summary>Whether it has a log and tables, and no recovery has changed it.</summary>
    public bool IsWhole { get; private init; }

    /// <summary>Whether an interrupted recovery has left its marker, and has changed nothing else.</summary>
    public bool IsHeld { get; private init; }

    /// <summary>Whether a process has it open. A container doesn't see that of another one.</summary>
    public bool IsOpen { get; private init; }

    /// <summary>Whether a repair of its queues isn't known to have lost nothing.</summary>
    public bool IsUnchecked { get; private init; }

    /// <summary>The size of all but the log.</summary>
    public long OtherBytes { get; private init; }

    /// <summary>The numbers of the queues that have a folder, by topic; without Lite topics.</summary>
    public required ILookup<string, int> Queues { get; init; }

    public static StoreState Parse(string text)
    {
        var rows = ProgramAnswer.Lines(text).Select(static line => line.Split(' ', 5)).ToLookup(static words => words[0]);
        var disks = rows["disk"].Select(static row => new Disk(row[4], Number(row[2]) * Kilobyte, Number(row[3]) * Kilobyte)).ToList();
        if (disks.Count < 2) throw new FormatException("the command of --with must pass its input on to the shell");

        var now = Number(rows["now"].Single()[1]);
        var log = rows["log"].Select(row => FileOf(row, now)).OrderBy(static file => file.Start);
        var queues = rows["queue"].Select(static row => row[1].Split('/')).Where(static path => int.TryParse(path[^1], out _));
        var stage = rows["stage"].Single()[^1];
        return new([.. log], disks[0], disks[1..])
        {
            IsPartialCopy = stage == "copying",
            IsWhole = stage is "none" or "held" && rows.Contains("log") && rows.Contains("tables"),
            IsHeld = stage == "held",
            IsOpen = rows.Contains("open"),
            IsUnchecked = rows.Contains("unchecked"),
            OtherBytes = rows["other"].Sum(static row => Number(row[1])) * Kilobyte,
            Queues = queues.ToLookup(static path => path[0], static path => (int)Number(path[^1])),
        };
    }

    /// <param name="row">The word "log", the folder, the size, the time of the last change, and the path.</param>
    private static ListedFile FileOf(string[] row, long nowSeconds)
    {
        var start = Number(row[4][^ListedFile.NameLength..]);
        return new((int)Number(row[1]), row[4], start, Number(row[2]), TimeSpan.FromSeconds(nowSeconds - Number(row[3])));
    }

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}
