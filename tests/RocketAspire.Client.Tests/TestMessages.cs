using System.Text;

namespace RocketAspire.Client.Tests;

internal static class TestMessages
{
    public static RocketMQMessage Message(string topic, object text, string? tag = null) =>
        new(topic, Encoding.UTF8.GetBytes(text.ToString()!)) { Tag = tag };

    public static string Text(RocketMQMessage message) => Encoding.UTF8.GetString(message.Body.Span);
}
