using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Platform;
using RocketAspire.Production.Publishing.Records;

namespace RocketAspire.Production.Publishing;

/// <summary>
/// Replaces the files of an earlier publish, all or none. The folder itself and the user's files stay where they are, because it may be
/// a checkout, a mount point or a shell's current folder.
/// </summary>
internal sealed class OutputFolder
{
    /// <summary>Names the files that the last publish wrote, one a line: no others are replaced.</summary>
    public const string ListName = ".rocketaspire-files";

    private const string StagingName = ".rocketaspire-publish";
    private const UnixFileMode Readable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
    private const UnixFileMode Runnable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    private static readonly string[] GitFiles = [".gitignore", ".gitattributes"];

    private readonly string _shown;
    private readonly string _path;
    private readonly PublishedFile[] _files;
    private readonly string[] _removed;

    /// <summary>Checks that the folder can take the files, and changes nothing.</summary>
    /// <param name="shown">The folder in messages.</param>
    /// <exception cref="RocketMQSettingException">The folder or one of its files is the user's own.</exception>
    public OutputFolder(string shown, FormerFolder folder, IReadOnlyList<PublishedFile> files)
    {
        (_shown, _path) = (shown, folder.Path);
        try
        {
            if (File.Exists(_path)) throw new RocketMQSettingException($"{shown}: is a file");
            var former = File.Exists(At(ListName)) ? FormerFolder.ReadText(At(ListName)).Split('\n') : folder.UnlistedFiles;
            if (former is null && !IsEmpty(_path)) throw NotOurs(shown);
            _files = FilesToWrite(files);
            RefuseUsersFiles(former ?? []);
            var written = _files.Select(static file => file.Path);
            _removed = [.. (former ?? []).Except(written).Where(IsInside)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Failure(e);
        }
    }

    /// <summary>Files that git or a file manager adds don't count.</summary>
    public static bool IsEmpty(string path) => !Directory.Exists(path) || Directory.EnumerateFileSystemEntries(path)
        .All(static entry => Path.GetFileName(entry) is ".git" or ".gitkeep" or ".DS_Store" or StagingName);

    public static RocketMQSettingException NotOurs(string shown) => new($"{shown}: isn't empty; nothing is overwritten");

    /// <exception cref="RocketMQSettingException">The folder can't be written; it is as it was before.</exception>
    public void Write()
    {
        var staging = At(StagingName);
        var isNew = !Directory.Exists(_path);
        var undo = new Stack<Action>();
        try
        {
            Remove(staging);
            Directory.CreateDirectory(_path);
            // Neither other users nor git may see the copies of secrets in it.
            SystemFiles.Current.CreatePrivateFolder(staging);
            File.WriteAllText(Path.Combine(staging, ".gitignore"), "*\n");
            var changed = Array.FindAll(_files, file => !IsUpToDate(file));
            foreach (var file in changed) Fill(Path.Combine(staging, "new", file.Path), file);
            foreach (var file in changed) Exchange(file.Path, Path.Combine(staging, "new", file.Path), undo);
            foreach (var name in _removed) Exchange(name, null, undo);
            foreach (var file in _files.Except(changed)) SetMode(At(file.Path), file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            while (undo.TryPop(out var step)) Try(step);
            Remove(isNew ? _path : staging);
            throw Failure(e);
        }

        Remove(staging);
        foreach (var name in _removed) RemoveEmptyFolders(At(name));
    }

    private static void Fill(string path, PublishedFile file)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        using (var stream = file.IsPrivate ? SystemFiles.Current.CreatePrivateFile(path) : File.Create(path))
            stream.Write(file.ToBytes());
        SetMode(path, file);
    }

    /// <summary>The user's own mask may be tighter, but another user reads the file, on the host or in the container.</summary>
    private static void SetMode(string path, PublishedFile file) => SystemFiles.Current.SetMode(path, ModeOf(file));

    private static UnixFileMode ModeOf(PublishedFile file)
    {
        if (file.IsPrivate) return SystemFiles.PrivateFileMode;
        return file.IsExecutable ? Readable | Runnable : Readable;
    }

    private static void Remove(string folder) => Try(() => SystemFiles.Current.DeleteFolder(folder));

    private static void Try(Action cleanUp)
    {
        try
        {
            cleanUp();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The caller reports the first failure.
        }
    }

    private PublishedFile[] FilesToWrite(IReadOnlyList<PublishedFile> published)
    {
        var files = PublishedSecrets.WithOwnVariables(_path, [.. published]);
        foreach (var name in GitFiles) files = WithFormerLines(files, name);
        var list = new PublishedFile(ListName, string.Concat(published.Select(static file => file.Path + "\n")));
        // The record goes last: after a crash, the next publish begins with the same nodes again.
        return [.. files.Append(list).OrderBy(static file => file.Path == RecordFile.Name)];
    }

    private void RefuseUsersFiles(IReadOnlyList<string> former)
    {
        string[] ours = [.. former, .. GitFiles, ListName, RecordFile.Name, PublishedSecrets.FileName(PublishTarget.Compose)];
        foreach (var file in _files)
        {
            var isUsers = !ours.Contains(file.Path) && File.Exists(At(file.Path));
            if (!isUsers || IsUpToDate(file)) continue;
            throw new RocketMQSettingException(
                $"{_shown}: no earlier publish wrote its {file.Path}; nothing is overwritten: move this file");
        }
    }

    private string At(string name) => Path.Combine(_path, name);

    private static bool IsInside(string name) => name.Length > 0 && !Path.IsPathRooted(name) && !name.Split('/', '\\').Contains("..");

    private bool IsUpToDate(PublishedFile file) =>
        File.Exists(At(file.Path)) && File.ReadAllBytes(At(file.Path)).AsSpan().SequenceEqual(file.ToBytes());

    private RocketMQSettingException Failure(Exception e) => new($"{_shown}: can't be written: {e.Message.ReplaceLineEndings(" ")}");

    /// <summary>A file never goes missing on the way, so a crash loses no secret.</summary>
    /// <param name="source">Null removes the file.</param>
    private void Exchange(string name, string? source, Stack<Action> undo)
    {
        var (target, copy) = (At(name), Path.Combine(At(StagingName), $"{undo.Count}"));
        if (File.Exists(target))
        {
            File.Copy(target, copy);
            undo.Push(() => SystemFiles.Current.Replace(copy, target));
            if (source is null) SystemFiles.Current.DeleteFile(target);
        }
        else if (source is not null)
        {
            undo.Push(() => RemoveEmptyFolders(target));
            undo.Push(() => SystemFiles.Current.DeleteFile(target));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
        }

        if (source is not null) SystemFiles.Current.Replace(source, target);
    }

    private void RemoveEmptyFolders(string file) => Try(() =>
    {
        for (var folder = Path.GetDirectoryName(file)!; folder.Length > _path.Length; folder = Path.GetDirectoryName(folder)!)
            if (Directory.Exists(folder) && !Directory.EnumerateFileSystemEntries(folder).Any()) SystemFiles.Current.DeleteFolder(folder);
    });

    /// <summary>A line that went away would show the user's private file, or former secrets, to git.</summary>
    private PublishedFile[] WithFormerLines(PublishedFile[] files, string name)
    {
        if (!File.Exists(At(name))) return files;
        var former = UserText.Read(At(name));
        var added = files.Where(file => file.Path == name).SelectMany(file => file.Text.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        // The last line wins in both files, so the user's come last.
        var text = string.Concat(added.Except(former.Lines).Select(static line => line + "\n"));
        return [.. files.Where(file => file.Path != name), new(name, text) { KeptLines = former.BytesOf(former.Lines) }];
    }
}
