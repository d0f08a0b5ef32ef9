using System.Text;
using RocketAspire.Protocol.Input;

namespace RocketAspire.Production.Publishing;

/// <summary>
/// The text of a file that a publish shares with the user. Bytes that are no UTF-8, such as those of a GBK comment, stay as they are.
/// A file with a byte order mark becomes plain UTF-8, because git, Helm and Compose read no UTF-16.
/// </summary>
/// <param name="Encoding">Turns a part of the text into the bytes to write.</param>
internal sealed record UserText(string Text, Encoding Encoding)
{
    public string[] Lines
    {
        get
        {
            var lines = Text.Split(["\r\n", "\r", "\n"], StringSplitOptions.None);
            return lines[^1].Length == 0 ? lines[..^1] : lines;
        }
    }

    /// <summary>A missing file has no text.</summary>
    public static UserText Read(string file)
    {
        var content = File.Exists(file) ? File.ReadAllBytes(file) : [];
        var written = WrittenText.Decode(content);
        if (!written.HasInvalidBytes) return new(written.Text, Encoding.UTF8);
        // Latin-1 has one character for each byte.
        return new(Encoding.Latin1.GetString(content.AsSpan(written.Encoding.Preamble.Length)), Encoding.Latin1);
    }

    public byte[] BytesOf(IEnumerable<string> lines) => Encoding.GetBytes(string.Concat(lines.Select(static line => line + "\n")));
}
