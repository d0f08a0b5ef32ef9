namespace RocketAspire.Console;

internal static partial class Log
{
    [LoggerMessage(EventId = 1, Level = LogLevel.Warning, Message = "The console can't reach the cluster: {Reason}")]
    public static partial void ClusterUnavailable(ILogger logger, string reason);

    [LoggerMessage(EventId = 2, Level = LogLevel.Information, Message = "The console reaches the cluster again")]
    public static partial void ClusterAvailable(ILogger logger);

    [LoggerMessage(EventId = 3, Level = LogLevel.Information, Message = "{Change}")]
    public static partial void Changed(ILogger logger, string change);

    [LoggerMessage(EventId = 4, Level = LogLevel.Error, Message = "A poll of the cluster failed unexpectedly; the console continues with the next one")]
    public static partial void PollFailed(ILogger logger, Exception exception);

    [LoggerMessage(EventId = 20, Level = LogLevel.Information, Message = "{User} signed in from {Address}")]
    public static partial void LoggedIn(ILogger logger, string user, string address);

    [LoggerMessage(EventId = 21, Level = LogLevel.Warning, Message = "The console refused a login from {Address}: wrong name or password")]
    public static partial void LoginRefused(ILogger logger, string address);

    [LoggerMessage(EventId = 22, Level = LogLevel.Information, Message = "The console read {Users} users from {Path}")]
    public static partial void UsersRead(ILogger logger, string path, int users);

    [LoggerMessage(
        EventId = 23,
        Level = LogLevel.Warning,
        Message = "The console can't read the changed file of users and keeps the previous users: {Reason}"
    )]
    public static partial void UsersWrong(ILogger logger, string reason);

    [LoggerMessage(29, LogLevel.Warning, "The console can't remember removed users, whose sessions may return with them: {Reason}")]
    public static partial void RemovalsNotKept(ILogger logger, string reason);

    [LoggerMessage(EventId = 24, Level = LogLevel.Warning, Message = "The console can't store the history of its charts: {Reason}")]
    public static partial void HistoryNotKept(ILogger logger, string reason);

    [LoggerMessage(EventId = 25, Level = LogLevel.Warning, Message = "The console can't read the history in {Path} and starts an empty one: {Reason}")]
    public static partial void HistoryDamaged(ILogger logger, string path, string reason);

    [LoggerMessage(EventId = 30, Level = LogLevel.Information, Message = "The console read changed settings from {Path}")]
    public static partial void SettingsRead(ILogger logger, string path);

    [LoggerMessage(
        EventId = 31,
        Level = LogLevel.Warning,
        Message = "The console can't read the changed settings file and keeps the previous settings: {Reason}"
    )]
    public static partial void SettingsWrong(ILogger logger, string reason);

    [LoggerMessage(
        EventId = 32,
        Level = LogLevel.Warning,
        Message = "The console can't read the state of its alerts in {Path} and reports open problems again: {Reason}"
    )]
    public static partial void AlertStateDamaged(ILogger logger, string path, string reason);

    [LoggerMessage(
        EventId = 33,
        Level = LogLevel.Warning,
        Message = "The console can't store the state of its alerts and will report open problems again after a restart: {Reason}"
    )]
    public static partial void AlertStateNotKept(ILogger logger, string reason);

    [LoggerMessage(EventId = 34, Level = LogLevel.Error, Message = "A check for alerts failed unexpectedly; the console continues with the next one")]
    public static partial void AlertCheckFailed(ILogger logger, Exception exception);

    [LoggerMessage(EventId = 35, Level = LogLevel.Error, Message = "The console failed unexpectedly to apply its changed settings file")]
    public static partial void SettingsFailed(ILogger logger, Exception exception);

    [LoggerMessage(EventId = 36, Level = LogLevel.Warning, Message = "The target {Target} didn't take a notification: {Reason}")]
    public static partial void AlertNotSent(ILogger logger, string target, string reason);

    [LoggerMessage(EventId = 37, Level = LogLevel.Warning, Message = "A notification reached only some receivers of {Target}: {Refused}")]
    public static partial void AlertPartlySent(ILogger logger, string target, string refused);

    [LoggerMessage(EventId = 40, Level = LogLevel.Warning, Message = "The console can't write or read its audit log: {Reason}")]
    public static partial void AuditNotKept(ILogger logger, string reason);

    [LoggerMessage(41, LogLevel.Warning, "{Reason}")]
    public static partial void GroupsNotRemembered(ILogger logger, string reason);
}
