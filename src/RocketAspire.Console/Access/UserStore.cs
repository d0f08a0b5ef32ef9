using RocketAspire.Platform;
using RocketAspire.Protocol.Input;

namespace RocketAspire.Console.Access;

/// <summary>Reads the users from the file of <c>--auth</c>, and again when it changes. Without a file there is no login.</summary>
public sealed class UserStore : IAsyncDisposable
{
    // Enough for about 8,000 users.
    private const int MaxBytes = 1024 * 1024;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly string? _path;
    private readonly ILogger _logger;
    private readonly UserRemovals _removals;
    private readonly ITimer? _watch;
    private volatile UserList? _users;
    private volatile string? _problem;
    private (DateTime At, long Length) _seen;

    private UserStore(string? path, TimeProvider time, ILogger logger, string? removalsFile)
    {
        _path = path;
        _logger = logger;
        _removals = new(removalsFile, logger);
        if (path is null) return;
        // In this order, a save during the read counts as a change.
        _seen = Stamp(path);
        _users = Read(path, mayBeEmpty: false);
        _removals.Follow(_users.All);
        _watch = time.CreateTimer(static self => ((UserStore)self!).ReadIfChanged(), this, CheckInterval, CheckInterval);
    }

    public event Action? Changed;

    public bool RequiresLogin => _path is not null;

    /// <summary>Why the store keeps the previous users instead of those of the file, in one line; else null.</summary>
    public string? Problem => _problem;

    /// <exception cref="InvalidDataException">The file is missing or invalid. The message is one line.</exception>
    public static UserStore Open(string? path, TimeProvider time, ILogger logger, string? removalsFile = null) =>
        new(path, time, logger, removalsFile);

    public User? Find(string? name) => _users?.Find(name);

    public User? Check(string name, string password) => _users?.Check(name, password);

    /// <summary>What a session of the user must carry. It changes with the password, and when the user's line leaves the file.</summary>
    public string SessionStampOf(User user) => _removals.Of(user) is > 0 and var removals ? $"{user.Stamp}-{removals}" : user.Stamp;

    /// <summary>Reads the file again if it changed. A timer calls this method; tests call it directly.</summary>
    public void ReadIfChanged()
    {
        // A file that was locked or forbidden becomes readable without a new stamp.
        if (_path is null || Stamp(_path) is var stamp && stamp == _seen && _problem is null) return;
        // Some editors empty a file before they write it, so a file without users counts only at the second look.
        var isSettled = stamp == _seen;
        _seen = stamp;
        try
        {
            var users = Read(_path, mayBeEmpty: isSettled);
            _removals.Follow(users.All);
            (_users, _problem) = (users, null);
            Log.UsersRead(_logger, _path, _users.Count);
        }
        catch (InvalidDataException e)
        {
            // The previous users stay valid, because an editor may not have finished writing the file.
            if (e.Message != _problem) Log.UsersWrong(_logger, e.Message);
            _problem = e.Message;
            return;
        }

        Changed?.Invoke();
    }

    public ValueTask DisposeAsync() => _watch?.DisposeAsync() ?? ValueTask.CompletedTask;

    private static UserList Read(string path, bool mayBeEmpty)
    {
        try
        {
            return UserList.Parse(ReadText(path), mayBeEmpty);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new InvalidDataException(e is InvalidDataException ? $"{path}: {e.Message}" : e.Message.ReplaceLineEndings(" "));
        }
    }

    private static string ReadText(string path)
    {
        var written = WrittenText.Decode(EditedFile.ReadBytes(path, MaxBytes));
        return written.DoubtfulLine() is { } line ? throw new InvalidDataException($"line {line}: {WrittenText.NotUtf8}") : written.Text;
    }

    private static (DateTime At, long Length) Stamp(string path)
    {
        var info = new FileInfo(path);
        return info.Exists ? (info.LastWriteTimeUtc, info.Length) : default;
    }
}
