namespace RocketAspire.Store.Devices;

/// <param name="Value">Of the newest intact copy; null when there is none.</param>
/// <param name="Source">The copy's path; null when there is none.</param>
/// <param name="Damaged">The copies that are there and can't be read, the newest first.</param>
internal sealed record StateRead<T>(T? Value, string? Source, IReadOnlyList<DamagedCopy> Damaged)
    where T : class
{
    /// <summary>The file existed, and no copy of it can be read.</summary>
    public bool IsLost => Value is null && Damaged.Count > 0;

    public string Damage => string.Join("; ", Damaged.Select(static copy => $"{copy.Path}: {copy.Reason}"));
}

/// <param name="Reason">One clause.</param>
internal sealed record DamagedCopy(string Path, byte[] Content, string Reason);

/// <summary>A small file that is replaced whole, and the copy beside it: <c>config/*.json</c> and others.</summary>
/// <remarks>
/// Order of writing: the old content becomes <c>name.bak</c>, the new goes to <c>name.tmp</c>, both synced, then the
/// rename and a sync of the folder; so at any moment one of the two is whole. The names are those of Apache's ConfigManager
/// (https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/ConfigManager.java),
/// which reads the .bak when the file is missing or empty.
/// </remarks>
internal sealed class StateFile(string path, IStorageDevice device)
{
    // A table of offsets of a very large broker has some 100 MB.
    private const int MaxBytes = 1 << 30;

    private readonly SemaphoreSlim _writing = new(1, 1);

    /// <summary>
    /// The copy is as new as the file: for a state whose older form would be wrong, such as a vote or a deleted account. A write is
    /// complete when both are durable.
    /// </summary>
    public bool IsMirrored { get; init; }

    private string Backup => path + ".bak";

    /// <summary>
    /// The newest copy that can be decoded. If that isn't the file itself, it becomes the file, and the damaged one stays beside it as
    /// <c>name.damaged</c>.
    /// </summary>
    /// <param name="decode">Throws <see cref="FormatException"/> for what it can't read.</param>
    public Task<StateRead<T>> ReadAsync<T>(Func<byte[], T> decode, CancellationToken ct = default)
        where T : class => Task.Run(() => Read(decode), ct);

    /// <summary>
    /// Wraps a JSON decoder so that it rejects zero bytes. They mean that a block never reached the disk, and a lenient reader would accept
    /// them.
    /// </summary>
    public static Func<byte[], T> Text<T>(Func<byte[], T> decode) => content =>
        content.AsSpan().IndexOf((byte)0) is >= 0 and var at ? throw new FormatException($"byte {at} is zero") : decode(content);

    /// <summary>The content, else that of the backup, else null.</summary>
    public Task<byte[]?> ReadAsync(CancellationToken ct = default) => Task.Run(Read, ct);

    /// <summary>The backup's content, for a caller that could not make sense of the file's.</summary>
    public Task<byte[]?> ReadBackupAsync(CancellationToken ct = default) => Task.Run(ReadBackup, ct);

    /// <summary>Durable when it completes. Writers wait for one another.</summary>
    /// <exception cref="IOException">The old content is still in place.</exception>
    public async Task WriteAsync(ReadOnlyMemory<byte> content, CancellationToken ct = default)
    {
        await _writing.WaitAsync(ct);
        try
        {
            await Task.Run(() => Write(content.Span), CancellationToken.None);
        }
        finally
        {
            _writing.Release();
        }
    }

    internal byte[]? Read() => ReadWhole(path) ?? ReadWhole(Backup);

    internal byte[]? ReadBackup() => ReadWhole(Backup);

    /// <param name="decode">Throws <see cref="FormatException"/> for what it can't read.</param>
    /// <param name="restore">
    /// Whether a good copy replaces the damaged file. False where only the file itself is known to be complete.
    /// </param>
    public StateRead<T> Read<T>(Func<byte[], T> decode, bool restore = true)
        where T : class
    {
        var damaged = new List<DamagedCopy>();
        // A .tmp that is left was written after the file, by a process that ended before the rename.
        foreach (var copy in (string[])[path, path + ".tmp", Backup])
        {
            if (ReadCopy(copy) is not { } content) continue;
            try
            {
                if (content.Length == 0) throw new FormatException("it is empty");
                var value = decode(content);
                Repair(copy, content, damaged, restore);
                return new StateRead<T>(value, copy, damaged);
            }
            catch (FormatException e)
            {
                damaged.Add(new DamagedCopy(copy, content, e.Message));
            }
        }

        // The first write ended before its rename, so no caller has relied on it.
        if (damaged is [{ } only] && only.Path == path + ".tmp" && !device.FileExists(path + ".damaged")) damaged.Clear();
        return new StateRead<T>(null, null, damaged);
    }

    public void Write(ReadOnlySpan<byte> content)
    {
        var directory = Path.GetDirectoryName(path)!;
        device.CreateDirectory(directory);
        if (!IsMirrored && ReadWhole(path) is { } old)
        {
            Replace(Backup + ".tmp", Backup, old);
            device.FlushDirectory(directory);
        }

        Replace(path + ".tmp", path, content);
        device.FlushDirectory(directory);
        if (IsMirrored) Mirror(content);
        device.FlushDirectory(Path.GetDirectoryName(directory)!);
    }

    /// <summary>Updates file and copy to the content that was read. A full disk doesn't fail the start here.</summary>
    private void Repair(string source, ReadOnlySpan<byte> content, List<DamagedCopy> damaged, bool restore)
    {
        try
        {
            if (source != path && restore) Restore(source, content, damaged);
            if (IsMirrored && source == path) Mirror(content);
        }
        catch (StorageFullException)
        {
            // What was read is still there, and the next write replaces both.
        }
    }

    /// <summary>The next write must not put a damaged file in the place of the good copy.</summary>
    private void Restore(string source, ReadOnlySpan<byte> content, List<DamagedCopy> damaged)
    {
        if (damaged.Count > 0 && damaged[0].Path == path) device.Rename(path, path + ".damaged");
        if (source == Backup)
        {
            Replace(path + ".tmp", path, content);
        }
        else
        {
            // It may be the only whole copy, so it isn't written again.
            using (var file = device.Open(source, create: false)) file.Flush();
            device.Rename(source, path);
        }

        device.FlushDirectory(Path.GetDirectoryName(path)!);
    }

    /// <summary>The copy is stale when an earlier version wrote it, or when a process ended between the two writes.</summary>
    private void Mirror(ReadOnlySpan<byte> content)
    {
        if (ReadCopy(Backup) is { } copy && content.SequenceEqual(copy)) return;
        Replace(Backup + ".tmp", Backup, content);
        device.FlushDirectory(Path.GetDirectoryName(path)!);
    }

    private void Replace(string temporary, string target, ReadOnlySpan<byte> content)
    {
        using (var file = device.Open(temporary, create: true))
        {
            file.SetLength(0);
            file.Write(0, content);
            file.Flush();
        }

        device.Rename(temporary, target);
    }

    private byte[]? ReadWhole(string from) => ReadCopy(from) is { Length: > 0 } content ? content : null;

    private byte[]? ReadCopy(string from)
    {
        if (!device.FileExists(from)) return null;
        using var file = device.Open(from, create: false);
        if (file.Length > MaxBytes) throw new IOException($"{from} has {file.Length} bytes, and a state file has at most {MaxBytes}");
        var content = new byte[file.Length];
        return content[..Math.Max(0, file.Read(0, content))];
    }
}
