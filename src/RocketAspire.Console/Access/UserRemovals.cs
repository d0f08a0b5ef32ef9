using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using RocketAspire.Console.Settings;

namespace RocketAspire.Console.Access;

/// <summary>
/// Counts how often each line has left the file of users, also while the console was stopped. A session carries the count, so a line that
/// comes back revives none.
/// </summary>
internal sealed class UserRemovals
{
    private const string Listed = "listed";

    private readonly string? _path;
    private readonly ILogger _logger;

    /// <summary>By <see cref="User.Stamp"/>.</summary>
    private volatile ImmutableDictionary<string, (int Removals, bool IsListed)> _lines = [];

    /// <param name="path">The file that keeps the counts; null when no session outlives the console.</param>
    public UserRemovals(string? path, ILogger logger)
    {
        (_path, _logger) = (path, logger);
        try
        {
            foreach (var line in File.Exists(path) ? File.ReadAllLines(path) : [])
            {
                if (line.Split(' ') is not [var stamp, var count, var state]) continue;
                if (int.TryParse(count, CultureInfo.InvariantCulture, out var times))
                    _lines = _lines.SetItem(stamp, (times, state == Listed));
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Log.RemovalsNotKept(logger, e.Message);
        }
    }

    public int Of(User user) => _lines.GetValueOrDefault(user.Stamp).Removals;

    /// <summary>Takes note of the users that the file has now.</summary>
    public void Follow(IEnumerable<User> users)
    {
        var listed = users.ToDictionary(static user => user.Stamp, user => (Of(user), IsListed: true));
        var removed = _lines.Where(line => line.Value.IsListed && !listed.ContainsKey(line.Key))
            .ToDictionary(static line => line.Key, static line => (line.Value.Removals + 1, IsListed: false));
        _lines = _lines.SetItems(listed).SetItems(removed);
        if (_path is null) return;
        try
        {
            var text = _lines.Select(static line => $"{line.Key} {line.Value.Removals} {(line.Value.IsListed ? Listed : "removed")}\n");
            PrivateFile.Write(_path, Encoding.UTF8.GetBytes(string.Concat(text)));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Log.RemovalsNotKept(_logger, e.Message);
        }
    }
}
