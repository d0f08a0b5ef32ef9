using Microsoft.Extensions.Logging;

namespace RocketAspire.Client.Popping;

/// <summary>The log messages of consumers that pop. Their numbers continue those of <see cref="Log"/>.</summary>
internal static partial class PopLog
{
    [LoggerMessage(102, LogLevel.Warning, "The broker hasn't confirmed that message {Message} is finished, so it may come again: {Reason}")]
    public static partial void NotAcknowledged(ILogger logger, RocketMQReceivedMessage message, string reason);

    [LoggerMessage(103, LogLevel.Warning, "The invisible time of message {Message} was not renewed: {Reason}")]
    public static partial void NotRenewed(ILogger logger, RocketMQReceivedMessage message, string reason);

    [LoggerMessage(104, LogLevel.Information, "Message {Message} was not given back, and comes again after its invisible time: {Reason}")]
    public static partial void NotGivenBack(ILogger logger, RocketMQReceivedMessage message, string reason);

    [LoggerMessage(105, LogLevel.Information, "Another member of group {Group} has taken over the Lite topic {LiteTopic}")]
    public static partial void LiteTopicLost(ILogger logger, string group, string liteTopic);

    [LoggerMessage(106, LogLevel.Warning, "Message {Message} has used up its {Retries} retries and goes to the dead letters of its group")]
    public static partial void RetriesUsedUp(ILogger logger, RocketMQReceivedMessage message, int retries);

    [LoggerMessage(108, LogLevel.Warning, "The account may not read the settings of group {Group}, so ordered and unsettled messages get "
        + "{Retries} retries. Give the account the permission Get on the group, or set MaxReconsumeTimes")]
    public static partial void LimitHidden(ILogger logger, string group, int retries);

    [LoggerMessage(109, LogLevel.Information, "The later retries of its broker wait for message {Message}: {Reason}")]
    public static partial void RetriesWait(ILogger logger, RocketMQReceivedMessage message, string reason);

    [LoggerMessage(110, LogLevel.Information,
        "This receiver of group {Group} doesn't subscribe to the retry {Message} of topic {Topic}, and leaves it to the other members")]
    public static partial void PassedOn(ILogger logger, string group, RocketMQReceivedMessage message, string topic);

    [LoggerMessage(111, LogLevel.Warning, "Message {Message} goes to the dead letters, because no receiver of group {Group} has taken it")]
    public static partial void NoSubscriber(ILogger logger, RocketMQReceivedMessage message, string group);
}
