using Microsoft.Extensions.Logging;

namespace RocketAspire.Hosting;

internal static partial class Log
{
    [LoggerMessage(Message = "{Line}")]
    public static partial void NodeLine(ILogger logger, LogLevel level, string line);

    [LoggerMessage(Level = LogLevel.Error, Message = "RocketMQ: {Work} has failed")]
    public static partial void WorkFailed(ILogger logger, Exception exception, string work);
}
