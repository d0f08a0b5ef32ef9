using RocketAspire.Client.Messages;

namespace RocketAspire.Client;

/// <summary>Describes one send to an <see cref="ISendInterceptor"/>.</summary>
/// <param name="group">The producer group without its namespace.</param>
/// <param name="messages">The message, or those of a batch.</param>
public sealed class SendContext(string group, IReadOnlyList<RocketMQMessage> messages)
{
    private readonly IReadOnlyList<RocketMQMessage> _original = messages;

    /// <summary>The producer group without its namespace.</summary>
    public string Group { get; } = group;

    /// <summary>The message, or those of a batch, with the properties that interceptors have set.</summary>
    public IReadOnlyList<RocketMQMessage> Messages { get; private set; } = messages;

    /// <summary>
    /// A place for data that an interceptor passes from one of its methods to the next. It starts empty for each send. All interceptors
    /// share it, so use a key of your own.
    /// </summary>
    public IDictionary<object, object?> Items { get; } = new Dictionary<object, object?>();

    internal HashSet<string> SetNames => field ??= new(StringComparer.Ordinal);

    /// <summary>Sets a property of all messages. Only calls in <see cref="ISendInterceptor.BeforeSend"/> have an effect.</summary>
    /// <exception cref="ArgumentException">The name is reserved, or the name or the value is empty or contains a separator.</exception>
    public void SetProperty(string name, string value)
    {
        MessageRules.CheckProperty(name, value);
        SetNames.Add(name);
        Messages = [.. Messages.Select(WithProperty)];

        RocketMQMessage WithProperty(RocketMQMessage message, int index) =>
            _original[index].Properties is FixedProperties given && given.Names.Contains(name)
                ? message
                : message with
                {
                    Properties = new Dictionary<string, string>(message.Properties, StringComparer.Ordinal) { [name] = value },
                };
    }
}
