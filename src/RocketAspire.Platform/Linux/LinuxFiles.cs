using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;
using RocketAspire.Platform.Unix;

namespace RocketAspire.Platform.Linux;

[SupportedOSPlatform("linux")]
internal sealed partial class LinuxFiles() : UnixFiles(quotaError: 122, openFilesResource: 7, closeOnExec: 0x80000)
{
    // EINVAL: the file system has no such operation, as some shared folders of virtual machines.
    private const int NotSupportedError = 22;

    private const string BootIdPath = "/proc/sys/kernel/random/boot_id";

    private readonly SparseProbe _sparse = new();

    public override string BootId() => File.Exists(BootIdPath) ? File.ReadAllText(BootIdPath).Trim() : "";

    public override bool BelongsToUser(string path) => FileStatus.Of(path)?.User == GetUser();

    public override bool TryMakeSparse(SafeFileHandle file, string path) => _sparse.IsSupported(file, path);

    public override long SkipHole(SafeFileHandle file, long offset)
    {
        const int NextData = 3, NoMoreData = 6;
        var next = Seek(file, checked((nint)offset), NextData);
        if (next >= 0) return next;
        return Marshal.GetLastPInvokeError() == NoMoreData ? RandomAccess.GetLength(file) : offset;
    }

    /// <summary>By fdatasync, which spares the journal an entry for the file's times.</summary>
    public override void Flush(SafeFileHandle file, string path)
    {
        if (SyncData(file) != 0) throw LastError("fdatasync", path);
    }

    public override void FlushFolder(string path)
    {
        using var folder = OpenFolder(path) ?? throw LastError("open", path);
        if (Sync(folder) != 0 && Marshal.GetLastPInvokeError() != NotSupportedError) throw LastError("fsync", path);
    }

    /// <summary>Before Linux 5.8, syncfs doesn't report writes that failed.</summary>
    public override SafeFileHandle? OpenVolume(string path) => Environment.OSVersion.Version < new Version(5, 8) ? null : OpenFolder(path);

    public override void FlushVolume(SafeFileHandle volume, string path)
    {
        if (SyncVolume(volume) != 0) throw LastError("syncfs", path);
    }

    public override void LockFirstByte(FileStream file) => file.Lock(0, 1);

    [LibraryImport("libc", EntryPoint = "geteuid")]
    private static partial uint GetUser();

    [LibraryImport("libc", EntryPoint = "lseek", SetLastError = true)]
    private static partial nint Seek(SafeFileHandle file, nint offset, int whence);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int SyncData(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "syncfs", SetLastError = true)]
    private static partial int SyncVolume(SafeFileHandle file);
}
