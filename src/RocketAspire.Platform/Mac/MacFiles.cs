using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;
using Microsoft.Win32.SafeHandles;
using RocketAspire.Platform.Unix;

namespace RocketAspire.Platform.Mac;

[UnsupportedOSPlatform("windows")]
internal sealed partial class MacFiles() : UnixFiles(quotaError: 69, openFilesResource: 8, closeOnExec: 0x1000000)
{
    /// <summary>OPEN_MAX. The kernel has a limit of its own, which an unlimited process still meets.</summary>
    private const long MostOpenFiles = 10_240;

    public override long? OpenFileLimit => Math.Min(base.OpenFileLimit ?? MostOpenFiles, MostOpenFiles);

    /// <summary>Apple doesn't document it. The tests of libarchive needed 16 MiB, and 32 MiB since macOS 15.</summary>
    public override long SmallestHoleBytes => 32 << 20;

    public override string BootId()
    {
        Span<byte> id = stackalloc byte[64];
        var length = (nuint)id.Length;
        return ReadSetting("kern.bootsessionuuid", id, ref length, 0, 0) == 0 ? Encoding.ASCII.GetString(id.TrimEnd((byte)0)) : "";
    }

    /// <summary>Of the file systems that macOS writes to, only APFS has sparse files.</summary>
    public override bool TryMakeSparse(SafeFileHandle file, string path) => new DriveInfo(path).DriveFormat == "apfs";

    /// <summary>It reports no error, since several file systems of macOS can't sync a folder.</summary>
    public override void FlushFolder(string path)
    {
        using var folder = OpenFolder(path);
        if (folder is not null) _ = Sync(folder);
    }

    /// <summary>.NET has no locks on ranges here.</summary>
    public override void LockFirstByte(FileStream file)
    {
    }

    [LibraryImport("libc", EntryPoint = "sysctlbyname", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ReadSetting(string name, Span<byte> value, ref nuint length, nint newValue, nuint newLength);
}
