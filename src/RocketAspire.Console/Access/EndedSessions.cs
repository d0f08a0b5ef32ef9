using System.Globalization;

namespace RocketAspire.Console.Access;

/// <summary>
/// Remembers signed-out sessions, also over a restart, so that copied cookies and open pages can't continue them. Thread-safe.
/// </summary>
public sealed class EndedSessions
{
    /// <summary>The limit drops the oldest sessions. Cookies expire after 12 hours, in which 10,000 logouts are unlikely.</summary>
    public const int MaxRemembered = 10_000;

    private const string FileName = "ended-sessions";

    private readonly Lock _lock = new();
    private readonly HashSet<string> _ended = new(StringComparer.Ordinal);
    private readonly Queue<string> _order = new();
    private readonly string? _path;

    /// <param name="folder">The folder of the file; null: sessions are remembered until the console stops.</param>
    public EndedSessions(string? folder = null)
    {
        if (folder is null) return;
        _path = Path.Combine(folder, FileName);
        try
        {
            // Each line has a session and the time of its end. Its cookies have expired after the lifetime of a session.
            var oldest = DateTimeOffset.UtcNow - LoginEndpoints.SessionLifetime;
            if (!File.Exists(_path)) return;
            string[] lines = [.. File.ReadLines(_path).Where(line => IsAfter(line, oldest)).TakeLast(MaxRemembered)];
            foreach (var line in lines) Remember(line.Split(' ')[0]);
            File.WriteAllLines(_path, lines);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The sessions of the file have no effect then. SessionKeys reports a folder that can't be used.
        }
    }

    public event Action? Changed;

    public bool Contains(string session)
    {
        lock (_lock) return _ended.Contains(session);
    }

    public void Add(string session)
    {
        lock (_lock)
        {
            if (!Remember(session)) return;
            Store(session);
        }

        Changed?.Invoke();
    }

    private static bool IsAfter(string line, DateTimeOffset oldest) =>
        line.Split(' ') is [_, var at]
        && long.TryParse(at, CultureInfo.InvariantCulture, out var ms)
        && ms > oldest.ToUnixTimeMilliseconds();

    private bool Remember(string session)
    {
        if (!_ended.Add(session)) return false;
        _order.Enqueue(session);
        if (_order.Count > MaxRemembered) _ended.Remove(_order.Dequeue());
        return true;
    }

    private void Store(string session)
    {
        if (_path is null) return;
        try
        {
            var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
            File.AppendAllText(_path, string.Create(CultureInfo.InvariantCulture, $"{session} {now}\n"));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The session stays ended until the console restarts.
        }
    }
}
