using System.Text;
using RocketAspire.Protocol.Input;

namespace RocketAspire.Broker.AclV1;

/// <summary>Corrects what editors and input methods do to the YAML of a rule file. Names, secrets and comments stay unchanged.</summary>
internal static class AclV1Text
{
    private static readonly string[] Keys =
    [
        "globalWhiteRemoteAddresses", "accounts", "accessKey", "secretKey", "whiteRemoteAddress", "admin", "defaultTopicPerm",
        "defaultGroupPerm",
        "topicPerms", "groupPerms", "dataVersion", "counter", "timestamp",
    ];

    /// <param name="changed">The first line that Apache's broker can't read as it is written; 0 when there is none.</param>
    /// <exception cref="AclV1Exception">A name or secret isn't UTF-8.</exception>
    public static string Read(ReadOnlySpan<byte> content, out int changed)
    {
        var written = WrittenText.Decode(content);
        if (written.DoubtfulLine() is { } doubtful) throw new AclV1Exception($"line {doubtful}: {WrittenText.NotUtf8}");
        var isUtf8 = written.Encoding is UTF8Encoding && !written.HasInvalidBytes;
        changed = isUtf8 ? 0 : 1;
        var text = new StringBuilder(written.Text.Length);
        var number = 0;
        foreach (var line in written.Text.AsSpan().EnumerateLines())
        {
            number++;
            var clean = Clean(line.ToString());
            if (changed == 0 && !Code(line).IsEmpty && Plain(line) != Plain(clean)) changed = number;
            text.Append(clean).Append('\n');
        }

        return text.ToString();
    }

    /// <summary>A line without its comment.</summary>
    private static ReadOnlySpan<char> Code(ReadOnlySpan<char> line)
    {
        if (line.TrimStart().StartsWith("#")) return [];
        var comment = line.IndexOf(" #");
        return comment < 0 ? line : line[..comment];
    }

    /// <summary>Without the plain blanks that mean nothing to YAML.</summary>
    private static string Plain(ReadOnlySpan<char> line)
    {
        var plain = new StringBuilder(line.Length);
        foreach (var c in line.Trim(' '))
        {
            if (c != ' ' || plain[^1] != ' ') plain.Append(c);
        }

        return plain.ToString();
    }

    private static string Clean(string line)
    {
        var body = TypedCharacters.TrimStart(line);
        if (body.Length == 0 || body[0] == '#') return body;
        var indent = Indent(line.AsSpan(0, line.Length - body.Length));
        if (TypedCharacters.Fold(body[0]) == '-' && body.Length > 1 && !body.StartsWith("--", StringComparison.Ordinal))
        {
            var item = TypedCharacters.TrimStart(body[1..]);
            // The item's keys stand where its first one does.
            indent += body.Length - item.Length == 1 ? "- " : "-" + Indent(body.AsSpan(1, body.Length - item.Length - 1));
            body = item;
        }

        return indent + Pair(body);
    }

    /// <summary>YAML takes no tabs there, and no blanks of other scripts.</summary>
    private static string Indent(ReadOnlySpan<char> blanks)
    {
        var indent = new StringBuilder();
        foreach (var c in blanks)
        {
            if (!TypedCharacters.IsInvisible(c)) indent.Append(c is '\t' or '\u3000' ? "  " : " ");
        }

        return indent.ToString();
    }

    private static string Pair(string body)
    {
        var colon = body.AsSpan().IndexOfAny(':', '：');
        if (colon <= 0) return Value(body);
        var name = TypedCharacters.Fold(body[..colon]).Trim(' ', '\t', '"', '\'');
        if (Array.Find(Keys, key => key.Equals(name, StringComparison.OrdinalIgnoreCase)) is not { } meant) return Value(body);
        var value = Value(TypedCharacters.TrimStart(body[(colon + 1)..]));
        return value.Length == 0 ? meant + ":" : $"{meant}: {value}";
    }

    /// <summary>Typographic quotes around a value become YAML's quotes, and a look-alike of = in a permission becomes =.</summary>
    private static string Value(string text)
    {
        text = TypedCharacters.TrimEnd(text);
        if (text.Length > 1 && text[0] is '“' or '”' && text[^1] is '“' or '”') return $"\"{text[1..^1]}\"";
        if (text.Length > 1 && text[0] is '‘' or '’' && text[^1] is '‘' or '’') return $"'{text[1..^1]}'";
        var isPermission = text.EndsWith("DENY", StringComparison.Ordinal) || text.EndsWith("PUB", StringComparison.Ordinal)
            || text.EndsWith("SUB", StringComparison.Ordinal);
        return isPermission ? text.Replace('＝', '=') : text;
    }
}
