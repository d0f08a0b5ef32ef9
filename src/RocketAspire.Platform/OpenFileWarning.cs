namespace RocketAspire.Platform;

/// <summary>
/// .NET keeps each assembly open. When it can open no more files, it reports a lack of memory or a missing assembly, and not the limit.
/// </summary>
internal static class OpenFileWarning
{
    /// <summary>The usual soft limit of Linux. A small cluster can work with less, so a lower limit isn't refused.</summary>
    private const int Enough = 1024;

    private static int _calls;

    /// <summary>Writes one line if the limit is low. Only the first call in a process does so.</summary>
    public static void WriteTo(TextWriter writer)
    {
        if (Interlocked.Increment(ref _calls) > 1 || SystemFiles.Current.OpenFileLimit is not (< Enough and var limit)) return;
        writer.WriteLine($"warning: the limit of open files is {limit}, so the cluster may fail with OutOfMemoryException or a missing "
            + $"assembly; raise the hard limit (ulimit -Hn) to {Enough} or more");
    }
}
