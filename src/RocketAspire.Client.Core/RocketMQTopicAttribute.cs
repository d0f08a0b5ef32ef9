namespace RocketAspire.Client;

/// <summary>
/// Binds a message type to a topic and a tag, so that you don't have to name them when you send it or register its handler. A derived type
/// without this attribute uses the topic and tag of its base class.
/// </summary>
/// <remarks>
/// The binding also holds without a host and with a mocked producer, and a sender and its consumers can't have different ones.
/// </remarks>
/// <param name="topic">The topic without its namespace.</param>
/// <param name="tag">
/// The tag that distinguishes this type from others in the topic. Omit it if all messages of the topic have this type.
/// </param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct)]
public sealed class RocketMQTopicAttribute(string topic, string? tag = null) : Attribute
{
    /// <summary>The topic without its namespace.</summary>
    public string Topic { get; } = topic;

    /// <summary>
    /// The tag that distinguishes this type from others in the topic, or null if all messages of the topic have this type.
    /// </summary>
    public string? Tag { get; } = tag;
}
