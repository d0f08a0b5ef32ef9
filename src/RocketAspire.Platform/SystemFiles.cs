using Microsoft.Win32.SafeHandles;
using RocketAspire.Platform.Linux;
using RocketAspire.Platform.Mac;
using RocketAspire.Platform.Windows;

namespace RocketAspire.Platform;

internal abstract class SystemFiles
{
    public const UnixFileMode PrivateFileMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    public const UnixFileMode PrivateFolderMode = PrivateFileMode | UnixFileMode.UserExecute;

    public static SystemFiles Current { get; } =
        OperatingSystem.IsWindows() ? new WindowsFiles()
        : OperatingSystem.IsLinux() ? new LinuxFiles()
        : new MacFiles();

    public abstract string TemporaryFolderVariable { get; }

    /// <summary>A temporary folder that is the same for all users, where the system has one.</summary>
    public abstract string SharedTemporaryFolder { get; }

    /// <summary>How many files this process may have open; null when the system sets no limit that matters.</summary>
    public abstract long? OpenFileLimit { get; }

    /// <summary>
    /// A text that stays the same as long as the system's cache of files lives; empty when the system doesn't tell.
    /// </summary>
    /// <remarks>An unchanged text tells the store that the page cache has kept all written data, so recovery has less to check.</remarks>
    public abstract string BootId();

    public static bool IsPortableName(string name) => WindowsNames.IsAllowed(name);

    public virtual bool IsAllowedName(string name) => true;

    /// <summary>Whether a folder in the temporary folder is this user's. Windows and macOS give each user a temporary folder.</summary>
    public virtual bool BelongsToUser(string path) => true;

    public abstract bool IsFull(IOException error);

    /// <exception cref="IOException">The system doesn't tell.</exception>
    public virtual DiskRoom RoomOf(string folder)
    {
        var drive = new DriveInfo(folder);
        return new DiskRoom(drive.TotalSize, drive.TotalFreeSpace, drive.AvailableFreeSpace);
    }

    /// <summary>A sparse file may use disk for each hole that is smaller.</summary>
    /// <remarks>
    /// So smaller files of a temporary store grow with what is written. A kept store may use 6 MB for each queue with messages, because
    /// Apache's broker needs the full length.
    /// </remarks>
    public virtual long SmallestHoleBytes => 0;

    /// <summary>Prepares the file to grow without using disk.</summary>
    /// <remarks>
    /// A store's file gets its full length only then, because the default cluster's files add up to several GiB. Elsewhere it grows with
    /// what is written, and the store reads the rest as zeros. A growing index takes 20 MB for its slots at the first key.
    /// </remarks>
    /// <returns>False when its file system has no sparse files, as exFAT and HFS+.</returns>
    public abstract bool TryMakeSparse(SafeFileHandle file, string path);

    /// <summary>Returns the end of the hole at this offset, or the offset itself where the system shows no hole.</summary>
    public virtual long SkipHole(SafeFileHandle file, long offset) => offset;

    /// <summary>Returns when the file's content and length are on the device.</summary>
    public virtual void Flush(SafeFileHandle file, string path) => RandomAccess.FlushToDisk(file);

    /// <summary>Returns when the names in the folder are on the device. NTFS journals them with the files.</summary>
    public virtual void FlushFolder(string path)
    {
    }

    /// <summary>Opens the folder's whole disk for <see cref="FlushVolume"/>; null when the system can't do that reliably.</summary>
    public virtual SafeFileHandle? OpenVolume(string path) => null;

    public virtual void FlushVolume(SafeFileHandle volume, string path) => throw new PlatformNotSupportedException();

    /// <summary>Locks the first byte, as Java's file locks do, where .NET can.</summary>
    public abstract void LockFirstByte(FileStream file);

    /// <summary>Does nothing on Windows, where a file inherits the rights of its folder.</summary>
    public abstract void SetMode(string path, UnixFileMode mode);

    /// <summary>Does nothing on Windows. It doesn't follow a link.</summary>
    public abstract void SetOwner(string path, int user, int group);

    public abstract DirectoryInfo CreatePrivateFolder(string path);

    /// <param name="modeOf">A file whose mode the new one takes instead, if it exists.</param>
    public abstract FileStream CreatePrivateFile(string path, string? modeOf = null);

    /// <summary>Replaces the file by one that only this user can read.</summary>
    public void WritePrivateText(string path, string text)
    {
        DeleteFile(path);
        using var file = CreatePrivateFile(path);
        file.Write(System.Text.Encoding.UTF8.GetBytes(text));
    }

    public void Replace(string from, string to) => Change(() => File.Move(from, to, overwrite: true));

    /// <summary>Renames a folder or a file. The new name must be free.</summary>
    public void Move(string from, string to) => Change(() => Directory.Move(from, to));

    public void DeleteFile(string path) => Change(() => File.Delete(path));

    /// <summary>Deletes a folder with its content; does nothing when there is none.</summary>
    public void DeleteFolder(string path) => Change(() =>
    {
        if (Directory.Exists(path)) Directory.Delete(path, recursive: true);
    });

    /// <summary>Renames or deletes. Windows refuses both while another program has the file open.</summary>
    protected virtual void Change(Action change) => change();
}
