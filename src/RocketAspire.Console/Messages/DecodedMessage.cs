using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using RocketAspire.Client;
using RocketAspire.Operations;

namespace RocketAspire.Console.Messages;

/// <summary>A stored message with its body as pages show it: as text, JSON or a hex dump.</summary>
/// <param name="encoding">The user's choice among <see cref="Encodings"/>; null: UTF-8.</param>
public sealed class DecodedMessage(MessageRecord record, string? encoding = null) : StoredMessage(record)
{
    /// <summary>Pages show at most this part of a body, so that they stay small enough for browsers.</summary>
    public const int MaxShownBytes = 64 * 1024;

    public const int MaxShownHexBytes = 16 * 1024;

    /// <summary>What a page offers beside UTF-8. GB18030 includes GBK.</summary>
    public static readonly IReadOnlyList<string> Encodings = ["GB18030", "Big5", "Shift_JIS", "UTF-16LE", "UTF-16BE", "Windows-1252"];

    private static readonly JsonSerializerOptions Indented = new()
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Whether <see cref="Text"/> lacks the end of the body.</summary>
    public bool IsCut => Readable.Text is null ? Body.Length > MaxShownBytes : Readable.IsCut;

    /// <summary>The first <see cref="MaxShownBytes"/> bytes without the application's own compression and encoding.</summary>
    public ReadableBody Readable => field ??= ReadableBody.Read(Body, MaxShownBytes, ChosenEncoding);

    public string Text => field ??= JsonEscapes.Resolve(Readable.Text ?? StoredText);

    /// <summary>The first <see cref="MaxShownBytes"/> bytes as the producer sent them.</summary>
    public string StoredText => Encoding.UTF8.GetString(Start(MaxShownBytes));

    /// <summary>The body as indented JSON; null when it is no JSON or too long.</summary>
    public string? Json
    {
        get
        {
            // A cut text is no valid JSON.
            if (Readable.Text is not { } text) return null;
            try
            {
                using var document = JsonDocument.Parse(text);
                return JsonEscapes.Resolve(JsonSerializer.Serialize(document, Indented));
            }
            catch (JsonException)
            {
                return null;
            }
        }
    }

    /// <summary>The first <see cref="MaxShownHexBytes"/> bytes as a hex dump, which takes about five characters per byte.</summary>
    public string Hex => field ??= ToHex(Start(MaxShownHexBytes));

    private Encoding? ChosenEncoding =>
        encoding is null ? null : CodePagesEncodingProvider.Instance.GetEncoding(encoding) ?? Encoding.GetEncoding(encoding);

    private ReadOnlySpan<byte> Start(int length) => Body.Span[..Math.Min(Body.Length, length)];

    private static string ToHex(ReadOnlySpan<byte> bytes)
    {
        var text = new StringBuilder();
        for (var at = 0; at < bytes.Length; at += 16)
        {
            var row = bytes.Slice(at, Math.Min(16, bytes.Length - at));
            text.Append(CultureInfo.InvariantCulture, $"{at:x6}  ");
            foreach (var value in row) text.Append(CultureInfo.InvariantCulture, $"{value:x2} ");
            text.Append(' ', (16 - row.Length) * 3 + 1);
            foreach (var value in row) text.Append(value is >= 32 and < 127 ? (char)value : '.');
            text.Append('\n');
        }

        return text.ToString();
    }
}
