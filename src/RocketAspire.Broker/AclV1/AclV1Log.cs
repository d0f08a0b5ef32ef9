using Microsoft.Extensions.Logging;

namespace RocketAspire.Broker.AclV1;

internal static partial class AclV1Log
{
    [LoggerMessage(80, LogLevel.Warning, "There is no file of access rules: all clients are refused until {Path} exists")]
    public static partial void NoFile(ILogger logger, string path);

    [LoggerMessage(81, LogLevel.Information, "Access rules of {Path} are in force ({Accounts} accounts)")]
    public static partial void Loaded(ILogger logger, string path, int accounts);

    [LoggerMessage(82, LogLevel.Error, "Access rules of {Path} can't be used, what it said before stays in force: {Reason}")]
    public static partial void Broken(ILogger logger, string path, string reason);

    [LoggerMessage(83, LogLevel.Warning, "Account {AccessKey} stands in more than one place: the first one counts")]
    public static partial void Repeated(ILogger logger, string accessKey);

    [LoggerMessage(84, LogLevel.Error, "Looking for changed access rules failed: {Reason}")]
    public static partial void LookFailed(ILogger logger, string reason);

    [LoggerMessage(85, LogLevel.Information, "Account {AccessKey} changed by {Client}")]
    public static partial void AccountChanged(ILogger logger, string accessKey, string client);

    [LoggerMessage(86, LogLevel.Information, "Global white addresses changed by {Client}")]
    public static partial void WhiteAddressesChanged(ILogger logger, string client);

    [LoggerMessage(
        87, LogLevel.Warning,
        "{Path}: line {Line} is read as a clean file has it; Apache's broker can't read it as it is written. Save the file as UTF-8, "
            + "with spaces for tabs and plain signs")]
    public static partial void ReadOtherwise(ILogger logger, string path, int line);

    [LoggerMessage(88, LogLevel.Error, "{Path} was damaged; its copy {Copy} is used, and the damaged file stays as {Path}.damaged")]
    public static partial void Restored(ILogger logger, string path, string copy);
}
