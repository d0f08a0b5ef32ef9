using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace RocketAspire.Platform.Unix;

/// <param name="closeOnExec">The system's O_CLOEXEC, which is the same on all its processors.</param>
[UnsupportedOSPlatform("windows")]
internal abstract partial class UnixFiles(int quotaError, int openFilesResource, int closeOnExec) : SystemFiles
{
    private const int NoSpaceError = 28;

    public override string TemporaryFolderVariable => "TMPDIR";

    public override string SharedTemporaryFolder => "/tmp";

    public override long? OpenFileLimit
    {
        get
        {
            // The soft limit, then the hard one. .NET has raised the first as far as the system allows.
            Span<ulong> limits = stackalloc ulong[2];
            return Environment.Is64BitProcess && GetLimit(openFilesResource, limits) == 0 ? (long)Math.Min(limits[0], long.MaxValue) : null;
        }
    }

    public override bool IsFull(IOException error) => error.HResult == NoSpaceError || error.HResult == quotaError;

    public override void SetMode(string path, UnixFileMode mode) => File.SetUnixFileMode(path, mode);

    public override void SetOwner(string path, int user, int group)
    {
        if (ChangeOwner(path, user, group) != 0) throw LastError("lchown", path);
    }

    public override DirectoryInfo CreatePrivateFolder(string path) => Directory.CreateDirectory(path, PrivateFolderMode);

    public override FileStream CreatePrivateFile(string path, string? modeOf = null)
    {
        var mode = File.Exists(modeOf) ? File.GetUnixFileMode(modeOf) : PrivateFileMode;
        var file = new FileStream(path, new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, UnixCreateMode = mode });
        try
        {
            // The umask has removed bits, which a container's user may need to read the file.
            File.SetUnixFileMode(file.SafeFileHandle, mode);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // exFAT and some network shares have no modes.
        }

        return file;
    }

    protected static IOException LastError(string call, string path)
    {
        var code = Marshal.GetLastPInvokeError();
        return new IOException($"{call} of {path}: {Marshal.GetPInvokeErrorMessage(code)}", code);
    }

    /// <summary>Without O_DIRECTORY, whose value on Linux x64 is that of O_DIRECT on arm64.</summary>
    protected SafeFileHandle? OpenFolder(string path) =>
        Open(path, closeOnExec) is >= 0 and var descriptor ? new SafeFileHandle(descriptor, ownsHandle: true) : null;

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    protected static partial int Sync(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "getrlimit")]
    private static partial int GetLimit(int resource, Span<ulong> limits);

    [LibraryImport("libc", EntryPoint = "lchown", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ChangeOwner(string path, int user, int group);
}
