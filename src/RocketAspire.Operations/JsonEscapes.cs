using System.Globalization;
using System.Text.RegularExpressions;

namespace RocketAspire.Operations;

/// <summary>Shows people the characters that a JSON body has as <c>\uXXXX</c>. The result is JSON with the same meaning.</summary>
internal static partial class JsonEscapes
{
    /// <param name="body">A body or its beginning. One that doesn't begin like JSON stays as it is.</param>
    public static string Resolve(string body) =>
        body.AsSpan().TrimStart() is ['{' or '[' or '"', ..] ? Escape().Replace(body, static found => Shown(found.Value)) : body;

    private static string Shown(string escape) => Regex.Unescape(escape) switch
    {
        "\\" => escape,
        "\"" => "\\\"",
        var character => IsVisible(character) ? character : escape,
    };

    /// <summary>Other characters could command a terminal, reverse a line, or hide the difference between two bodies.</summary>
    private static bool IsVisible(string character) => CharUnicodeInfo.GetUnicodeCategory(character, 0) is not (
        UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.Surrogate or UnicodeCategory.PrivateUse
        or UnicodeCategory.SpaceSeparator or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator
        or UnicodeCategory.OtherNotAssigned);

    /// <summary>An escaped backslash, a surrogate pair, or one code unit.</summary>
    [GeneratedRegex(@"\\\\|\\u(?i:d[89ab][0-9a-f]{2})\\u(?i:d[c-f][0-9a-f]{2})|\\u(?i:[0-9a-f]{4})")]
    private static partial Regex Escape();
}
