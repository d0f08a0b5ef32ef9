using RocketAspire.Client;
using RocketAspire.Platform;
using RocketAspire.Protocol.Input;

namespace RocketAspire.Console.Settings;

public sealed class SettingsNotSavedException(string reason) : RocketMQException($"the settings were not saved: {reason}");

/// <summary>Reads the settings file, and again when it changes; writes it when a page changes a setting. Thread-safe.</summary>
public sealed class SettingsStore : IAsyncDisposable
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly ILogger _logger;
    private readonly ITimer? _watch;
    private volatile ConsoleSettings _current = new();
    private volatile string? _problem;
    private WrittenJson _file = new([]);
    private (DateTime At, long Length) _seen;

    /// <summary>Whether the file has content that the console can't read, and that saving would destroy.</summary>
    private bool _isUnread;

    private SettingsStore(string? path, TimeProvider time, ILogger logger)
    {
        (Path, _logger) = (path, logger);
        if (path is null) return;
        _seen = Stamp(path);
        if (_seen != default)
        {
            (_file, var settings) = Read(path);
            _current = settings ?? _current;
        }

        _watch = time.CreateTimer(static self => ((SettingsStore)self!).ReadIfChanged(), this, CheckInterval, CheckInterval);
    }

    /// <summary>Raised after a change, on any thread.</summary>
    public event Action? Changed;

    /// <summary>The file; null: the settings live until the console stops.</summary>
    public string? Path { get; }

    public ConsoleSettings Current => _current;

    /// <summary>Why <see cref="Current"/> is not what the file says, in one line; null when it is.</summary>
    public string? Problem => _problem;

    /// <param name="path">The file, which need not exist yet; null for none.</param>
    /// <exception cref="InvalidDataException">The file is invalid. The message is one line.</exception>
    public static SettingsStore Open(string? path, TimeProvider time, ILogger logger) => new(path, time, logger);

    /// <exception cref="ArgumentException">The new settings are invalid. The message is one line.</exception>
    /// <exception cref="SettingsNotSavedException">The file can't be written, or has a mistake.</exception>
    public void Change(Func<ConsoleSettings, ConsoleSettings> change)
    {
        lock (_lock)
        {
            // Includes what an editor wrote since the last check.
            ReadIfChanged();
            if (_isUnread) throw new SettingsNotSavedException($"saving would overwrite a file that needs a correction first: {_problem}");
            var next = change(_current);
            if (SettingsValidation.WhyInvalid(next) is { } why) throw new ArgumentException(why);
            if (Path is not null) Write(Path, next);
            _current = next;
        }

        Changed?.Invoke();
    }

    /// <summary>Reads the file again if it changed. A timer calls this method; tests call it directly.</summary>
    public void ReadIfChanged()
    {
        if (Path is null) return;
        try
        {
            lock (_lock)
                if (!TakeChange(Path)) return;
            Changed?.Invoke();
        }
        catch (Exception e)
        {
            // An exception in a timer would end the console, and with it all alerts.
            Log.SettingsFailed(_logger, e);
        }
    }

    public ValueTask DisposeAsync() => _watch?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <returns>Whether there are new settings.</returns>
    private bool TakeChange(string path)
    {
        var stamp = Stamp(path);
        // A file that was locked or forbidden becomes readable without a new stamp.
        if (stamp == _seen && !_isUnread) return false;
        (_seen, _isUnread) = (stamp, stamp != default);
        try
        {
            // Some editors remove or empty a file before they write it.
            if (stamp == default) return Keep($"{path}: the file is missing; write {{}} into it to remove all settings");
            var (file, settings) = Read(path);
            (_file, _isUnread) = (file, false);
            if (settings is null) return Keep($"{path}: the file is empty; write {{}} into it to remove all settings");
            (_current, _problem) = (settings, null);
            Log.SettingsRead(_logger, path);
            return true;
        }
        catch (InvalidDataException e)
        {
            return Keep(e.Message);
        }
    }

    private bool Keep(string problem)
    {
        if (problem != _problem) Log.SettingsWrong(_logger, problem);
        _problem = problem;
        return false;
    }

    private void Write(string path, ConsoleSettings settings)
    {
        try
        {
            // On Windows, this fails while an editor writes the file, of which the store has seen only a part.
            if (File.Exists(path)) File.OpenRead(path).Dispose();
            if (Stamp(path) != _seen) throw new IOException($"another program has just changed {path}; try again");
            PrivateFile.Write(path, _file.With(settings, ConsoleSettingsJson.Default.ConsoleSettings));
            (_seen, _problem) = (Stamp(path), null);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new SettingsNotSavedException(e.Message.ReplaceLineEndings(" "));
        }
    }

    /// <returns>No settings when the file is empty.</returns>
    private static (WrittenJson File, ConsoleSettings? Settings) Read(string path)
    {
        try
        {
            var file = new WrittenJson(EditedFile.ReadBytes(path, WrittenJson.MaxBytes));
            var settings = file.Read(ConsoleSettingsJson.Default.ConsoleSettings);
            if (settings is not null && SettingsValidation.Mistakes(settings).FirstOrDefault() is ({ } place, { } why))
                throw WrittenJson.Mistake(file.LineOf(place), why);
            return (file, settings);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new InvalidDataException($"{path}: {e.Message.ReplaceLineEndings(" ")}");
        }
    }

    private static (DateTime At, long Length) Stamp(string path)
    {
        var info = new FileInfo(path);
        return info.Exists ? (info.LastWriteTimeUtc, info.Length) : default;
    }
}
