namespace RocketAspire.Client;

/// <summary>Describes one handler call to an <see cref="IDeliveryInterceptor"/>.</summary>
/// <param name="group">The consumer group without its namespace.</param>
public sealed class DeliveryContext(string group, IReadOnlyList<RocketMQReceivedMessage> messages)
{
    /// <summary>The consumer group without its namespace.</summary>
    public string Group { get; } = group;

    /// <summary>The handler's messages: one, or several of one queue for a batch handler.</summary>
    public IReadOnlyList<RocketMQReceivedMessage> Messages { get; } = messages;

    /// <summary>
    /// A place for data that an interceptor passes from one of its methods to the next. It starts empty for each handler call. All
    /// interceptors share it, so use a key of your own.
    /// </summary>
    public IDictionary<object, object?> Items { get; } = new Dictionary<object, object?>();
}
