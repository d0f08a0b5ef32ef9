using RocketAspire.Platform;

namespace RocketAspire.Hosting.Engines;

/// <summary>Copies a store on this machine. Its files have gigabytes of zeros, which the copy leaves as holes.</summary>
internal static class SparseStoreCopy
{
    private const int BlockBytes = 1 << 20;

    /// <summary>A copy that fails leaves the old store in its place.</summary>
    public static void Replace(string store, string source)
    {
        var copy = Path.TrimEndingDirectorySeparator(store) + ".copy";
        SystemFiles.Current.DeleteFolder(copy);
        CopyFolder(new(source), copy, new byte[BlockBytes]);
        SystemFiles.Current.DeleteFolder(store);
        SystemFiles.Current.Move(copy, store);
    }

    private static void CopyFolder(DirectoryInfo source, string target, byte[] block)
    {
        Directory.CreateDirectory(target);
        foreach (var file in source.EnumerateFiles()) CopyFile(file, Path.Combine(target, file.Name), block);
        foreach (var folder in source.EnumerateDirectories()) CopyFolder(folder, Path.Combine(target, folder.Name), block);
    }

    private static void CopyFile(FileInfo source, string target, byte[] block)
    {
        using var writer = File.OpenHandle(target, FileMode.CreateNew, FileAccess.ReadWrite);
        // A socket has no length, and can't be opened.
        if (source.Length == 0) return;
        using var reader = File.OpenHandle(source.FullName);
        if (source.Length > block.Length) SystemFiles.Current.TryMakeSparse(writer, target);
        RandomAccess.SetLength(writer, source.Length);
        for (long offset = 0; offset < source.Length;)
        {
            var read = block.AsSpan(0, RandomAccess.Read(reader, block, offset));
            if (read.IsEmpty) throw new EndOfStreamException($"{source.FullName} has changed during its copy");
            if (read.ContainsAnyExcept((byte)0)) RandomAccess.Write(writer, read, offset);
            offset = SystemFiles.Current.SkipHole(reader, offset + read.Length);
        }
    }
}
