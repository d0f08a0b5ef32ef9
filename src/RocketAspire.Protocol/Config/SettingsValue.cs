using RocketAspire.Protocol.Input;

namespace RocketAspire.Protocol.Config;

/// <param name="Value">What the node uses.</param>
/// <param name="Doubt">What stayed in the value and may not belong to it; null when nothing did.</param>
internal readonly record struct ReadValue(string Value, string? Doubt = null);

/// <summary>Cleans values: a number, a name or an address has one meaning only, while a path or a password may hold any sign.</summary>
internal static class SettingsValue
{
    private const string FullWidthSigns = "＃＝：；，／＼";

    /// <summary>Whether a sign in a value of this key may always be meant.</summary>
    public static bool MayHoldAnything(BrokerConfKey key) =>
        key.Kind == ConfKind.Text && TextForms.Of(key) is TextForm.Free or TextForm.Secret;

    /// <param name="raw">As the file has it, escapes included, without blanks before it.</param>
    public static ReadValue Read(BrokerConfKey key, string raw, LineEnd end)
    {
        raw = TypedCharacters.TrimEnd(raw);
        if (key.Kind != ConfKind.Text) return new(Typed(key, WithoutBackslash(raw, end)));
        return TextForms.Of(key) switch
        {
            TextForm.Word => new(Word(WithoutBackslash(raw, end)).TrimEnd(',', ';', ' ')),
            TextForm.Addresses => new(AddressText.Clean(Word(WithoutBackslash(raw, end)))),
            TextForm.List => new(Word(WithoutBackslash(raw, end))),
            TextForm.Path => FilePath(raw, end),
            var form => Anything(WithoutBackslash(raw, end), form),
        };
    }

    private static string WithoutBackslash(string raw, LineEnd end) =>
        end == LineEnd.OwnBackslash ? TypedCharacters.TrimEnd(raw[..^1]) : raw;

    /// <summary>A number, true or false, or a choice; what can't be one stays as it is written, for the message.</summary>
    private static string Typed(BrokerConfKey key, string raw)
    {
        var written = PropertiesFile.Unescape(raw);
        var text = Word(raw).TrimEnd(',', ';', ' ');
        var comment = text.AsSpan().IndexOfAny('#', '(');
        if (comment > 0) text = text[..comment].TrimEnd();
        if (key.Kind == ConfKind.Choice)
        {
            var word = text.Replace('-', '_').Replace(' ', '_');
            foreach (var choice in key.Choices)
            {
                if (choice.Equals(word, StringComparison.OrdinalIgnoreCase)) return choice;
            }
        }

        // A number out of range is still parsed, so the message shows it without the surrounding characters.
        return key.Check(text) is null || (text.Length > 0 && long.TryParse(text, out _)) ? text : written;
    }

    /// <summary>Without quotes round it or a comment behind it, in ASCII where that was meant.</summary>
    private static string Word(string raw)
    {
        var text = TypedCharacters.Fold(PropertiesFile.Unescape(raw)).Trim();
        if (text.Length > 1 && text[0] is '"' or '\'' && text.IndexOf(text[0], 1) is > 0 and var close) return text[1..close].Trim();
        for (var i = 1; i < text.Length; i++)
        {
            if (text[i - 1] is ' ' or '\t' && (text[i] == '#' || text.AsSpan(i).StartsWith("//"))) return text[..i].TrimEnd();
        }

        return text;
    }

    private static ReadValue FilePath(string raw, LineEnd end)
    {
        var text = raw.TrimEnd(',', ';');
        if (IsQuoted(text)) text = TypedCharacters.Trim(text[1..^1]);
        // An input method writes a full-width colon behind the drive's letter.
        if (text.Length > 1 && text[1] == '：' && char.IsAsciiLetter(text[0])) text = $"{text[0]}:{text[2..]}";
        var isWindows = WindowsPath.IsOne(text);
        if (!isWindows) text = WithoutBackslash(text, end);
        var path = isWindows ? WindowsPath.Read(text) : PropertiesFile.Unescape(text);
        return new(path, PathDoubt(path));
    }

    private static string? PathDoubt(string path)
    {
        if (path.Contains('#', StringComparison.Ordinal))
            return "the # and what follows it belong to the path; a comment needs a line of its own";
        if (path.AsSpan().ContainsAny(FullWidthSigns)) return "the path holds full-width signs, which name another folder than / : # do";
        return path.StartsWith('~') || path.Contains("${", StringComparison.Ordinal) || path.Contains('%', StringComparison.Ordinal)
            ? "the path is taken as it stands, no home folder or variable is put in; write the whole path" : null;
    }

    private static ReadValue Anything(string raw, TextForm form)
    {
        var text = PropertiesFile.Unescape(raw);
        if (text.Length > 0 && TypedCharacters.Fold(text[0]) == '{')
        {
            // JSON has plain quotes; a text with none of them was typed with others.
            return new(text.Contains('"', StringComparison.Ordinal) ? text : TypedCharacters.Fold(text));
        }

        if (IsQuoted(text)) return new(text, "the quotes belong to the value; leave them out if they are not meant");
        if (text.Contains('#', StringComparison.Ordinal))
            return new(text, "the # and what follows it belong to the value; a comment needs a line of its own");
        if (!WindowsPath.HasSingle(raw)) return new(text);
        var read = form == TextForm.Secret ? "" : $" and the value is '{text}'";
        return new(text, $"a single \\ is left out{read}; write \\\\ for one that belongs to it");
    }

    private static bool IsQuoted(string text)
    {
        if (text.Length < 2) return false;
        var quote = TypedCharacters.Fold(text[0]);
        return quote is '"' or '\'' && TypedCharacters.Fold(text[^1]) == quote;
    }
}
