using System.Text;
using RocketAspire.Platform;

namespace RocketAspire.Hosting.Publishing;

/// <summary>Writes a folder whole or not at all.</summary>
internal static class OutputFolder
{
    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false);

    private static readonly string[] GitFiles = [".gitignore", ".gitattributes"];

    /// <summary>Names the files that <see cref="Renew"/> wrote, one a line: no others are replaced.</summary>
    private const string ListName = ".rocketaspire-files";

    private const UnixFileMode Readable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
    private const UnixFileMode Runnable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <param name="shown">The folder as the user gave it.</param>
    /// <param name="path">The folder's full path; it must be missing or empty.</param>
    /// <param name="files">What it will hold.</param>
    /// <exception cref="RocketMQSettingException">It can't be written, or isn't empty; it is as it was before.</exception>
    public static void Write(string shown, string path, IReadOnlyList<PublishedFile> files)
    {
        try
        {
            if (File.Exists(path)) throw new RocketMQSettingException($"--output-path {shown}: is a file");
            if (!Directory.Exists(path))
            {
                WriteBeside(path, files);
                return;
            }
            if (Directory.EnumerateFileSystemEntries(path).Any())
                throw new RocketMQSettingException($"--output-path {shown}: isn't empty; nothing is overwritten");
            WriteInside(path, files);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RocketMQSettingException($"--output-path {shown}: can't be written: {e.Message.ReplaceLineEndings(" ")}");
        }
    }

    /// <summary>
    /// Writes a folder that an earlier publish may have written: its files are replaced, and files that the user added stay. A folder of
    /// the user's own is left alone.
    /// </summary>
    /// <param name="path">The folder's full path.</param>
    /// <param name="files">What it will hold.</param>
    /// <exception cref="RocketMQSettingException">It can't be written, or isn't ours; it is as it was before.</exception>
    public static void Renew(string path, IReadOnlyList<PublishedFile> files)
    {
        PublishedFile[] all = [.. files, new(ListName, string.Concat(files.Select(f => f.Path + "\n")))];
        var list = Path.Combine(path, ListName);
        if (!File.Exists(list))
        {
            if (Directory.Exists(path) && Directory.EnumerateFileSystemEntries(path).Any())
            {
                throw new RocketMQSettingException(
                    $"{path}: holds files that no earlier publish wrote; nothing is overwritten: move them, or choose another --output-path"
                );
            }
            Write(path, path, all);
            return;
        }

        try
        {
            Exchange(path, File.ReadAllLines(list), all);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RocketMQSettingException($"{path}: can't be written: {e.Message.ReplaceLineEndings(" ")}");
        }
    }

    private static void Exchange(string path, string[] former, PublishedFile[] files)
    {
        files = GitFiles.Aggregate(PublishedSecrets.WithOwnVariables(path, files), (all, name) => WithFormerLines(path, name, all));
        var added = files.Select(f => f.Path).Except([.. former, .. GitFiles, ListName, PublishedSecrets.FileName(PublishTarget.Compose)]);
        if (added.FirstOrDefault(name => File.Exists(Path.Combine(path, name))) is { } own)
            throw new RocketMQSettingException($"{path}: no earlier publish wrote its {own}; nothing is overwritten: move this file");
        var staging = StagingFor(path);
        var old = staging + "-old";
        try
        {
            Fill(staging, files);
            var replaced = former.Concat(files.Select(f => f.Path)).ToHashSet(StringComparer.Ordinal);
            foreach (var file in Directory.EnumerateFiles(path, "*", SearchOption.AllDirectories))
            {
                var name = Path.GetRelativePath(path, file);
                if (replaced.Contains(name.Replace(Path.DirectorySeparatorChar, '/'))) continue;
                Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(staging, name))!);
                File.Copy(file, Path.Combine(staging, name));
            }

            SystemFiles.Current.Move(path, old);
            try
            {
                SystemFiles.Current.Move(staging, path);
            }
            catch
            {
                SystemFiles.Current.Move(old, path);
                throw;
            }
        }
        catch
        {
            Remove(staging);
            throw;
        }

        Remove(old);
    }

    /// <summary>A line that went away would show the user's private file, or the secrets of another kind of output, to git.</summary>
    private static PublishedFile[] WithFormerLines(string folder, string name, PublishedFile[] files)
    {
        if (!File.Exists(Path.Combine(folder, name))) return files;
        var former = File.ReadAllLines(Path.Combine(folder, name));
        var added = files.Where(file => file.Path == name).SelectMany(file => file.Text.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        // The last line wins in both files, so the user's come last.
        var text = string.Concat(added.Except(former).Concat(former).Select(static line => line + "\n"));
        return [.. files.Where(file => file.Path != name), new(name, text)];
    }

    private static void WriteBeside(string path, IReadOnlyList<PublishedFile> files)
    {
        var staging = StagingFor(path);
        Directory.CreateDirectory(Path.GetDirectoryName(staging)!);
        try
        {
            Fill(staging, files);
            SystemFiles.Current.Move(staging, path);
        }
        catch
        {
            Remove(staging);
            throw;
        }
    }

    /// <summary>The user's empty folder stays, because it may be a mount point or a shell's current folder.</summary>
    private static void WriteInside(string path, IReadOnlyList<PublishedFile> files)
    {
        var staging = StagingIn(path);
        var moved = new List<string>();
        try
        {
            Fill(staging, files);
            foreach (var entry in Directory.EnumerateFileSystemEntries(staging).ToList())
            {
                var target = Path.Combine(path, Path.GetFileName(entry));
                SystemFiles.Current.Move(entry, target);
                moved.Add(target);
            }
            SystemFiles.Current.DeleteFolder(staging);
        }
        catch
        {
            foreach (var entry in moved) Remove(entry);
            Remove(staging);
            throw;
        }
    }

    /// <summary>Beside the folder. Several clusters are written at the same time, so it has the folder's name.</summary>
    private static string StagingFor(string path)
    {
        var folder = Path.TrimEndingDirectorySeparator(path);
        return StagingIn(Path.GetDirectoryName(folder)!) + "-" + Path.GetFileName(folder);
    }

    private static string StagingIn(string folder) => Path.Combine(folder, ".rocketaspire-publish-" + Environment.ProcessId);

    private static void Fill(string folder, IReadOnlyList<PublishedFile> files)
    {
        Directory.CreateDirectory(folder);
        foreach (var file in files)
        {
            var path = Path.Combine(folder, file.Path);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            if (file.IsPrivate)
            {
                SystemFiles.Current.WritePrivateText(path, file.Text);
                continue;
            }

            File.WriteAllText(path, file.Text, Utf8);
            // The user's own mask may be tighter, but another user reads the file, on the host or in the container.
            SystemFiles.Current.SetMode(path, file.IsExecutable ? Readable | Runnable : Readable);
        }
    }

    private static void Remove(string path)
    {
        try
        {
            if (Directory.Exists(path)) SystemFiles.Current.DeleteFolder(path);
            else SystemFiles.Current.DeleteFile(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The caller reports the first failure.
        }
    }
}
