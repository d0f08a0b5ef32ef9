using System.Text;
using RocketAspire.Client;
using RocketAspire.Operations;

namespace RocketAspire.Clusters.Waits;

/// <summary>Describes a message in one line, so that the reader of a failure recognizes it.</summary>
internal static class MessageLine
{
    private const int MaxLength = 120;

    public static string Of(RocketMQReceivedMessage message) => Of(message.Body.Span, message.Tag, message.Keys);

    public static string Of(ReadOnlySpan<byte> body, string? tag, IReadOnlyList<string> keys)
    {
        var text = BodyText.IsText(body) ? JsonEscapes.Resolve(Encoding.UTF8.GetString(body)).ReplaceLineEndings(" ") : "";
        if (text.Length == 0 || text.Any(char.IsControl)) text = $"{body.Length} bytes";
        return Shorten(text, MaxLength) + (tag is null ? "" : $", tag {tag}") + (keys.Count == 0 ? "" : $", keys {string.Join(' ', keys)}");
    }

    public static string Shorten(string text, int length) =>
        text.Length <= length ? text : text[..(char.IsLowSurrogate(text[length]) ? length - 1 : length)] + "…";
}
