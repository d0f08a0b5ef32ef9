using System.Text;

namespace RocketAspire.Platform;

/// <summary>
/// A private temporary folder for one run. A run that is killed can't remove its folder, so the next process that creates one does.
/// </summary>
/// <remarks>
/// The owner keeps the file <c>.owner</c> locked, which holds the folder's name. A folder is removed when that file names it and the
/// lock is free. A process id would not do: containers and Windows soon give it to another process. Where locks have no effect, a run
/// neither writes the name nor removes other folders.
/// A folder also stays when it has the failure.txt of a failed invariant, belongs to another user, or was renamed.
/// </remarks>
internal sealed class ScratchFolder : IDisposable
{
    private const string OwnerName = ".owner";

    /// <summary>A folder with this file stays. The AppHost's <c>caretaker.sh</c> looks for it too.</summary>
    private const string FailureName = "failure.txt";

    private const int MaxOwnerBytes = 512;

    private const string Start = "rocket";

    private static int _hasSwept;

    private readonly FileStream _owner;

    private ScratchFolder(string path, FileStream owner) => (Path, _owner) = (path, owner);

    public string Path { get; }

    /// <summary>A path in the temporary folder that is not in use.</summary>
    /// <param name="prefix">It starts with <c>rocket</c>.</param>
    public static string NewPath(string prefix) => System.IO.Path.Combine(
        System.IO.Path.GetTempPath(), prefix + System.IO.Path.GetRandomFileName()[..8]);

    /// <inheritdoc cref="NewPath" path="/param"/>
    /// <exception cref="IOException">The temporary folder is missing or can't be written.</exception>
    /// <exception cref="UnauthorizedAccessException">The temporary folder can't be written.</exception>
    public static ScratchFolder Create(string prefix) => Own(Directory.CreateTempSubdirectory(prefix).FullName);

    /// <param name="path">A result of <see cref="NewPath"/>.</param>
    public static ScratchFolder CreateAt(string path) => Own(SystemFiles.Current.CreatePrivateFolder(path).FullName);

    /// <summary>The user has named this folder for kept data. If it is in the folder of a killed run, that one stays from now on.</summary>
    public static void Keep(string path)
    {
        try
        {
            for (var folder = new DirectoryInfo(path); folder is not null; folder = folder.Parent)
            {
                if (folder is { Exists: true, LinkTarget: not null }) Keep(folder.ResolveLinkTarget(returnFinalTarget: true)!.FullName);
                if (ReadOwner(folder) is not null) SystemFiles.Current.DeleteFile(OwnerPath(folder.FullName));
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The caller can't use such a path either, and says why.
        }
    }

    /// <summary>Makes the temporary folder around a path stay after its run, as evidence. Any process of the run may call it.</summary>
    /// <returns>That folder; null when the path lies in none.</returns>
    /// <exception cref="IOException">The reason can't be written.</exception>
    /// <exception cref="UnauthorizedAccessException">The folder belongs to another user.</exception>
    public static string? KeepAfterFailure(string path, string reason)
    {
        if (Around(path) is not { } folder) return null;
        // The nodes of a cluster may fail at the same moment.
        using var file = new FileStream(FailurePath(folder), FileMode.Append, FileAccess.Write, FileShare.ReadWrite);
        file.Write(Encoding.UTF8.GetBytes(reason + Environment.NewLine));
        return folder;
    }

    /// <summary>Returns the temporary folder in which a path lies; null: none.</summary>
    public static string? Around(string path)
    {
        for (var folder = new DirectoryInfo(path); folder is not null; folder = folder.Parent)
        {
            if (folder.Name.StartsWith(Start, StringComparison.Ordinal) && File.Exists(OwnerPath(folder.FullName))) return folder.FullName;
        }

        return null;
    }

    /// <summary>Whether <see cref="KeepAfterFailure"/> has made the temporary folder stay.</summary>
    public static bool HasFailure(string folder) => File.Exists(FailurePath(folder));

    /// <summary>Removes the folders of runs that have ended. What can't be removed now stays for the next call.</summary>
    public static void RemoveAbandoned(string temporaryFolder)
    {
        try
        {
            foreach (var folder in new DirectoryInfo(temporaryFolder).EnumerateDirectories(Start + "*"))
            {
                if (IsAbandoned(folder)) TryRemove(folder);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The user may create folders there, but not list them.
        }
    }

    /// <summary>Removes the folder, unless it has a failure. It can be called again after it has failed.</summary>
    /// <exception cref="IOException">A process still uses a file in it. A later start removes the rest.</exception>
    /// <exception cref="UnauthorizedAccessException">A file belongs to another user.</exception>
    public void Dispose()
    {
        if (HasFailure(Path))
        {
            _owner.Dispose();
            // Later starts leave a folder without this file alone.
            SystemFiles.Current.DeleteFile(OwnerPath(Path));
            return;
        }

        try
        {
            // The lock is still held, so that the start of another process doesn't remove the same files at the same time.
            using (_owner) Empty(new DirectoryInfo(Path), SystemFiles.Current.DeleteFolder);
            SystemFiles.Current.DeleteFolder(Path);
        }
        catch (IOException) when (!Directory.Exists(Path))
        {
            // Such a start has removed the empty folder. The error for that differs between systems.
        }
    }

    private static ScratchFolder Own(string path)
    {
        var owner = new FileStream(OwnerPath(path), FileMode.CreateNew, FileAccess.Write, FileShare.None, bufferSize: 0);
        try
        {
            if (IsLocked(owner.Name))
            {
                owner.Write(Encoding.UTF8.GetBytes(System.IO.Path.GetFileName(path)));
                // Once for each process, since a test run creates hundreds.
                if (Interlocked.Exchange(ref _hasSwept, 1) == 0) RemoveAbandoned(System.IO.Path.GetDirectoryName(path)!);
            }

            return new ScratchFolder(path, owner);
        }
        catch (IOException)
        {
            owner.Dispose();
            TryRemove(new DirectoryInfo(path));
            throw;
        }
    }

    private static string OwnerPath(string folder) => System.IO.Path.Combine(folder, OwnerName);

    private static string FailurePath(string folder) => System.IO.Path.Combine(folder, FailureName);

    private static bool IsAbandoned(DirectoryInfo folder) =>
        folder.LinkTarget is null
        && !HasFailure(folder.FullName)
        // Another user could exchange a folder for a link while it is deleted.
        && SystemFiles.Current.BelongsToUser(folder.FullName)
        && ReadOwner(folder) == folder.Name;

    /// <summary>The name in the owner's file; null when there is none, or the owner holds its lock.</summary>
    private static string? ReadOwner(DirectoryInfo folder)
    {
        try
        {
            // An empty file may be about to get its lock, which this look would take away.
            var file = new FileInfo(OwnerPath(folder.FullName));
            var name = file is { Exists: true, Length: > 0 and <= MaxOwnerBytes } ? File.ReadAllText(file.FullName) : "";
            return name.StartsWith(Start, StringComparison.Ordinal) ? name : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static bool IsLocked(string path)
    {
        try
        {
            File.OpenHandle(path).Dispose();
            return false;
        }
        catch (IOException)
        {
            return true;
        }
    }

    private static void TryRemove(DirectoryInfo folder)
    {
        try
        {
            // Without retries, so that a start doesn't wait for the nodes of a killed AppHost.
            Empty(folder, static path => Directory.Delete(path, recursive: true));
            Directory.Delete(folder.FullName, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Another start removes it at the same time, or the next one will.
        }
    }

    /// <summary>The owner's file stays, so that an interrupted removal is tried again.</summary>
    private static void Empty(DirectoryInfo folder, Action<string> deleteFolder)
    {
        if (!folder.Exists) return;
        foreach (var inner in folder.GetDirectories()) deleteFolder(inner.FullName);
        foreach (var file in folder.GetFiles())
        {
            if (file.Name != OwnerName) SystemFiles.Current.DeleteFile(file.FullName);
        }
    }
}
