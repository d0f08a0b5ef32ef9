using System.Text;
using System.Text.Unicode;
using RocketAspire.Client;

namespace RocketAspire.Testing;

/// <summary>Describes a message in one line, so that the reader of a failure recognizes it.</summary>
internal static class MessageLine
{
    private const int MaxLength = 120;

    public static string Of(RocketMQReceivedMessage message)
    {
        var body = message.Body.Span;
        var text = Utf8.IsValid(body) ? Encoding.UTF8.GetString(body).ReplaceLineEndings(" ") : "";
        if (text.Length == 0 || text.Any(char.IsControl)) text = $"{body.Length} bytes";
        var tag = message.Tag is null ? "" : $", tag {message.Tag}";
        var keys = message.Keys.Count == 0 ? "" : $", keys {string.Join(' ', message.Keys)}";
        return Shorten(text, MaxLength) + tag + keys;
    }

    public static string Shorten(string text, int length) => text.Length <= length ? text : text[..length] + "…";
}
