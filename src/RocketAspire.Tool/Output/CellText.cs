using System.Globalization;
using System.Text;
using RocketAspire.Operations;

namespace RocketAspire.Tool.Output;

/// <summary>Values as people read them, each on one line.</summary>
internal static class CellText
{
    /// <summary>Stands for a missing value, so that each row of a pipe has all of its columns.</summary>
    private const string Missing = "-";

    /// <summary>So much of a long text fills a screen.</summary>
    private const int MostCharacters = 4096;

    public static string Of(object? value) => value switch
    {
        null => Missing,
        AtLeast sum => sum.Value == 0 ? "unknown" : Of(sum.Value) + "+",
        LongText text => OfBody(text, MostCharacters),
        bool truth => truth ? "yes" : "no",
        DateTimeOffset time => time.ToLocalTime().ToString("yyyy-MM-dd HH:mm:ss.fff", CultureInfo.InvariantCulture),
        double number => number.ToString("0.##", CultureInfo.InvariantCulture),
        IEnumerable<string> texts => Of(string.Join(", ", texts)),
        IFormattable other => other.ToString(null, CultureInfo.InvariantCulture),
        _ => OneLine(value.ToString()!),
    };

    public static string OfBody(LongText body, int most) => OneLine(Cut(body with { Text = JsonEscapes.Resolve(body.Text) }, most).Text);

    /// <summary><c>lastUpdate</c> becomes "last update".</summary>
    public static string Heading(string name) =>
        OneLine(
            string.Concat(name.Select(static letter => char.IsUpper(letter) ? " " + char.ToLowerInvariant(letter) : letter.ToString())));

    /// <summary>Keeps the beginning of a long text, and says what is left out.</summary>
    public static LongText Cut(LongText text, int most) => text.Text.Length <= most ? text : text with
    {
        Text = $"{text.Text.AsSpan(0, char.IsHighSurrogate(text.Text[most - 1]) ? most - 1 : most)}… ({text.Bytes} bytes; -o json has all)",
    };

    /// <summary>Messages come from anybody: a control character in one could break rows or command the terminal.</summary>
    public static string OneLine(string text)
    {
        if (text.Length == 0) return Missing;
        if (!text.Any(char.IsControl)) return text;
        var line = new StringBuilder(text.Length + 8);
        foreach (var letter in text)
        {
            if (!char.IsControl(letter))
            {
                line.Append(letter);
            }
            else
            {
                line.Append(letter switch
                {
                    '\n' => "\\n",
                    '\r' => "\\r",
                    '\t' => "\\t",
                    _ => string.Create(CultureInfo.InvariantCulture, $"\\u{(int)letter:x4}"),
                });
            }
        }

        return line.ToString();
    }
}
