namespace RocketAspire.Protocol.Config;

/// <summary>How many queues a new topic gets on each broker when the user names no number. It depends on what creates the topic.</summary>
internal static class QueueCounts
{
    /// <summary>The most queues that a broker gives a topic which its first message creates.</summary>
    /// <remarks>Source: <c>defaultTopicQueueNums</c> in Apache's <c>BrokerConfig</c>.</remarks>
    public const int ApacheBrokerDefault = 8;

    /// <summary>The queues that a producer asks for when its message creates the topic.</summary>
    /// <remarks>Source: <c>defaultTopicQueueNums</c> in Apache's <c>DefaultMQProducer</c>.</remarks>
    public const int ApacheProducerDefault = 4;

    /// <summary>The queues of a topic that an operator creates on the command line.</summary>
    /// <remarks>Source: <c>mqadmin updateTopic</c>, in Apache's <c>UpdateTopicSubCommand</c>.</remarks>
    public const int MqadminDefault = 8;

    /// <summary>
    /// Our own choice for declared topics, and for <c>defaultTopicQueueNums</c> of planned clusters. It equals
    /// <see cref="ApacheProducerDefault"/>, so a topic has the same queues whether it is declared or created by its first message.
    /// </summary>
    public const int RocketAspireDefault = 4;
}
