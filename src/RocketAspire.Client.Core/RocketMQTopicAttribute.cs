namespace RocketAspire.Client;

/// <summary>
/// Binds a message type to its topic and tag, so that sends and handlers of this type need neither. A derived type without this attribute
/// has the topic and tag of its base class.
/// </summary>
/// <param name="topic">The topic without its namespace.</param>
/// <param name="tag">Tells this type from the others of its topic. Null: all messages of the topic have this type.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct)]
public sealed class RocketMQTopicAttribute(string topic, string? tag = null) : Attribute
{
    /// <summary>The topic without its namespace.</summary>
    public string Topic { get; } = topic;

    /// <summary>Null: all messages of the topic have this type.</summary>
    public string? Tag { get; } = tag;
}
