using Microsoft.Extensions.Logging;
using RocketAspire.Client;

namespace RocketAspire.Cap;

internal static partial class Log
{
    [LoggerMessage(1, LogLevel.Warning,
        "Topic {Topic} was not created: {Reason}. Create it with the message type NORMAL; the transport uses it as soon as it exists")]
    public static partial void TopicNotCreated(ILogger logger, string topic, string reason);

    [LoggerMessage(2, LogLevel.Error, "Message {Message} can't be read and moves to the dead letters of group {Group}")]
    public static partial void MessageUnreadable(ILogger logger, RocketMQReceivedMessage message, string group, Exception reason);
}
