namespace RocketAspire.Console;

internal static partial class Log
{
    [LoggerMessage(1, LogLevel.Warning, "The console can't reach the cluster: {Reason}")]
    public static partial void ClusterUnavailable(ILogger logger, string reason);

    [LoggerMessage(2, LogLevel.Information, "The console reaches the cluster again")]
    public static partial void ClusterAvailable(ILogger logger);

    [LoggerMessage(3, LogLevel.Information, "{Change}")]
    public static partial void Changed(ILogger logger, string change);

    [LoggerMessage(4, LogLevel.Error, "A poll of the cluster failed unexpectedly; the console continues with the next one")]
    public static partial void PollFailed(ILogger logger, Exception exception);

    [LoggerMessage(20, LogLevel.Information, "{User} signed in from {Address}")]
    public static partial void LoggedIn(ILogger logger, string user, string address);

    [LoggerMessage(21, LogLevel.Warning, "The console refused a login from {Address}: wrong name or password")]
    public static partial void LoginRefused(ILogger logger, string address);

    [LoggerMessage(22, LogLevel.Information, "The console read {Users} users from {Path}")]
    public static partial void UsersRead(ILogger logger, string path, int users);

    [LoggerMessage(23, LogLevel.Warning, "The console can't read the changed file of users and keeps the previous users: {Reason}")]
    public static partial void UsersWrong(ILogger logger, string reason);

    [LoggerMessage(29, LogLevel.Warning, "The console can't remember removed users, whose sessions may return with them: {Reason}")]
    public static partial void RemovalsNotKept(ILogger logger, string reason);

    [LoggerMessage(24, LogLevel.Warning, "The console can't store the history of its charts: {Reason}")]
    public static partial void HistoryNotKept(ILogger logger, string reason);

    [LoggerMessage(25, LogLevel.Warning, "The console can't read the history in {Path} and starts an empty one: {Reason}")]
    public static partial void HistoryDamaged(ILogger logger, string path, string reason);

    [LoggerMessage(30, LogLevel.Information, "The console read changed settings from {Path}")]
    public static partial void SettingsRead(ILogger logger, string path);

    [LoggerMessage(31, LogLevel.Warning, "The console can't read the changed settings file and keeps the previous settings: {Reason}")]
    public static partial void SettingsWrong(ILogger logger, string reason);

    [LoggerMessage(32, LogLevel.Warning,
        "The console can't read the state of its alerts in {Path} and reports open problems again: {Reason}")]
    public static partial void AlertStateDamaged(ILogger logger, string path, string reason);

    [LoggerMessage(33, LogLevel.Warning,
        "The console can't store the state of its alerts and will report open problems again after a restart: {Reason}")]
    public static partial void AlertStateNotKept(ILogger logger, string reason);

    [LoggerMessage(34, LogLevel.Error, "A check for alerts failed unexpectedly; the console continues with the next one")]
    public static partial void AlertCheckFailed(ILogger logger, Exception exception);

    [LoggerMessage(35, LogLevel.Error, "The console failed unexpectedly to apply its changed settings file")]
    public static partial void SettingsFailed(ILogger logger, Exception exception);

    [LoggerMessage(36, LogLevel.Warning, "The target {Target} didn't take a notification: {Reason}")]
    public static partial void AlertNotSent(ILogger logger, string target, string reason);

    [LoggerMessage(37, LogLevel.Warning, "A notification reached only some receivers of {Target}: {Refused}")]
    public static partial void AlertPartlySent(ILogger logger, string target, string refused);

    [LoggerMessage(40, LogLevel.Warning, "The console can't write or read its audit log: {Reason}")]
    public static partial void AuditNotKept(ILogger logger, string reason);

    [LoggerMessage(41, LogLevel.Warning, "{Reason}")]
    public static partial void GroupsNotRemembered(ILogger logger, string reason);
}
