using RocketAspire.Platform;

namespace RocketAspire.Testing;

/// <param name="held">The private folder, or the lock on one that the caller named.</param>
internal sealed class ServerFolder(string path, IDisposable held)
{
    public string Path => path;

    /// <param name="named">Null makes a private one, below the system's temporary folder.</param>
    public static ServerFolder Open(string? named)
    {
        if (named is { } && string.IsNullOrWhiteSpace(named))
        {
            throw new RocketMQTestServerException(
                "RocketMQTestServerOptions.Folder is empty: name a folder, or leave it null for a private one.");
        }
        try
        {
            if (named is null)
            {
                var scratch = ScratchFolder.Create("rocketmq-test-");
                return new ServerFolder(scratch.Path, scratch);
            }

            var path = Directory.CreateDirectory(named).FullName;
            ScratchFolder.Keep(path);
            return new ServerFolder(path, Lock(path));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var temporary = System.IO.Path.GetTempPath();
            const string Advice = "Name a writable folder in RocketMQTestServerOptions.Folder, or";
            throw new RocketMQTestServerException(
                named is null
                    ? $"No folder can be made in the temporary folder {temporary} ({e.Message}). {Advice} let {Variable} name one."
                    : $"The folder {named} can't be made ({e.Message}). {Advice} leave it null for a private one.",
                e);
        }
    }

    /// <summary>Deletes a private folder; one that the caller named stays, for the next server.</summary>
    public void Release() => held.Dispose();

    private static FileStream Lock(string folder)
    {
        var path = System.IO.Path.Combine(folder, "test-server.lock");
        try
        {
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException e) when (File.Exists(path))
        {
            throw new RocketMQTestServerException(
                $"Another server uses the folder {folder}. Give each test server a folder of its own, leave "
                + "RocketMQTestServerOptions.Folder null for a private one, or dispose of the other server first.",
                e);
        }
    }

    private static string Variable => SystemFiles.Current.TemporaryFolderVariable;
}
