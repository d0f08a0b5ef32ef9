using Microsoft.Extensions.Logging;

namespace RocketAspire.Client.Common;

/// <summary>The log messages about connections and lasting failures. Their numbers continue those of <see cref="Log"/>.</summary>
internal static partial class LivenessLog
{
    [LoggerMessage(300, LogLevel.Information, "Nothing has arrived from {Address} for {SilenceMs} ms. The client replaces the connection")]
    public static partial void ConnectionDead(ILogger logger, string address, long silenceMs);

    [LoggerMessage(301, LogLevel.Debug, "An attempt at {Work} failed: {Reason}")]
    public static partial void AttemptFailed(ILogger logger, string work, string reason);

    [LoggerMessage(302, LogLevel.Warning, "The client fails at {Work} and keeps trying: {Reason}")]
    public static partial void FailureLasts(ILogger logger, string work, string reason);

    [LoggerMessage(303, LogLevel.Information, "The failure at {Work} has ended after {Seconds} s")]
    public static partial void FailureEnded(ILogger logger, string work, long seconds);

    [LoggerMessage(304, LogLevel.Information, "Broker {Address} no longer refuses group {Group}")]
    public static partial void RefusalEnded(ILogger logger, string address, string group);

    [LoggerMessage(305, LogLevel.Warning, "{Setting} has no effect, and connections to {NameServers} are not encrypted. Set UseTls")]
    public static partial void TlsIsOff(ILogger logger, string setting, string? nameServers);
}
