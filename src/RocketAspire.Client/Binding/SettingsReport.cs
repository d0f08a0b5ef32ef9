using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace RocketAspire.Client.Binding;

/// <summary>Logs what becomes of an application's keys: once for each key, however many clients read it, and never its value.</summary>
internal sealed partial class SettingsReport(ILogger logger)
{
    private readonly Lock _gate = new();
    private readonly HashSet<string> _warned = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<string> _mentioned = new(StringComparer.OrdinalIgnoreCase);

    // Lines that hold only if no other client applies the key; null: all clients have started.
    private List<Action>? _held = [];

    /// <summary>Checks the sections at once, so that the warnings precede the failure that a misspelt key causes.</summary>
    public static SettingsReport Create(IServiceProvider services)
    {
        var logs = services.GetService<ILoggerFactory>() ?? NullLoggerFactory.Instance;
        var report = new SettingsReport(logs.CreateLogger<RocketMQClientSettings>());
        var readers = services.GetServices<SectionReader>().ToList();
        foreach (var configuration in readers.Select(static reader => reader.Configuration).Distinct())
            new SectionCheck(configuration, readers, report).Run();
        return report;
    }

    public void Applies(string key) => Once(_mentioned, key, () => LogApplies(logger, key));

    public void Unread(string key) => Once(_mentioned, key, () => LogUnread(logger, key));

    public void Overridden(string key) => Hold(() => Once(_mentioned, key, () => LogOverridden(logger, key)));

    public void Unknown(string key, string nearest) => Once(_warned, key, () => LogUnknown(logger, key, nearest));

    public void LeftOut(string key, string reason) => Once(_warned, key, () => LogLeftOut(logger, key, reason));

    /// <summary>For an absurd value that the client uses nevertheless.</summary>
    public void Doubtful(string key, string reason) => Once(_warned, key, () => LogDoubtful(logger, key, reason));

    /// <summary>For a key that one client leaves out, and that may be meant for another.</summary>
    public void Unsuitable(string key, string reason) => Hold(() =>
    {
        if (!_mentioned.Contains(key)) LeftOut(key, reason);
    });

    public void Started()
    {
        lock (_gate)
        {
            _held?.ForEach(static log => log());
            _held = null;
        }
    }

    [LoggerMessage(600, LogLevel.Information, "The setting {Key} applies")]
    private static partial void LogApplies(ILogger logger, string key);

    [LoggerMessage(601, LogLevel.Information, "The setting {Key} is read by none of the registered clients")]
    private static partial void LogUnread(ILogger logger, string key);

    [LoggerMessage(602, LogLevel.Information, "The setting {Key} is overridden by the application's code")]
    private static partial void LogOverridden(ILogger logger, string key);

    [LoggerMessage(603, LogLevel.Warning, "The setting {Key} is unknown and has no effect. The nearest valid name is {Nearest}")]
    private static partial void LogUnknown(ILogger logger, string key, string nearest);

    [LoggerMessage(604, LogLevel.Warning, "The setting {Key} is left out: {Reason}")]
    private static partial void LogLeftOut(ILogger logger, string key, string reason);

    [LoggerMessage(605, LogLevel.Warning, "The setting {Key} is probably wrong: {Reason}")]
    private static partial void LogDoubtful(ILogger logger, string key, string reason);

    private void Once(HashSet<string> logged, string key, Action log)
    {
        lock (_gate)
        {
            if (logged.Add(key)) log();
        }
    }

    private void Hold(Action log)
    {
        lock (_gate)
        {
            if (_held is null) log();
            else _held.Add(log);
        }
    }
}
