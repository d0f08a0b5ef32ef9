using System.Text;

namespace RocketAspire.Protocol.Input;

/// <summary>
/// Makes JSON of a text that a person typed as JSON: other quotes, bare keys, full-width signs, single backslashes in Windows paths.
/// </summary>
/// <remarks>Apache's proxy takes bare keys and single quotes too, since fastjson does.</remarks>
internal static class TypedJson
{
    private const string Escapes = "\"\\/bfnrtu";

    /// <summary>
    /// The text as JSON has it; the cost grows with its length only. What isn't JSON in any spelling stays wrong, on the same line.
    /// </summary>
    public static string Clean(string text)
    {
        var json = new StringBuilder(text.Length + 16);
        for (var i = 0; i < text.Length;)
        {
            var sign = TypedCharacters.Fold(text[i]);
            if (sign is '"' or '\'')
            {
                i = CopyText(text, i, sign, json);
            }
            else if (char.IsLetter(sign) || sign is '_' or '$')
            {
                i = CopyWord(text, i, json);
            }
            else
            {
                if (!TypedCharacters.IsInvisible(text[i])) json.Append(sign);
                i++;
            }
        }

        return json.ToString();
    }

    private static int CopyText(string text, int start, char quote, StringBuilder json)
    {
        var isPlain = text[start] == quote;
        json.Append('"');
        var i = start + 1;
        for (; i < text.Length && text[i] is not ('\n' or '\r'); i++)
        {
            if (isPlain ? text[i] == quote : TypedCharacters.Fold(text[i]) == quote) break;
            if (text[i] == '"') json.Append('\\');
            if (text[i] == '\\')
            {
                var isEscape = i + 1 < text.Length && Escapes.Contains(text[i + 1], StringComparison.Ordinal);
                json.Append(isEscape ? "\\" : "\\\\");
                if (!isEscape) continue;
                i++;
            }

            json.Append(text[i]);
        }

        json.Append('"');
        return i + 1;
    }

    /// <summary>A key without quotes, or true, false and null in any case.</summary>
    private static int CopyWord(string text, int start, StringBuilder json)
    {
        var end = start;
        while (end < text.Length && (char.IsLetterOrDigit(text[end]) || TypedCharacters.Fold(text[end]) is '_' or '$' or '.' or '-')) end++;
        var word = TypedCharacters.Fold(text[start..end]);
        var next = end;
        while (next < text.Length && TypedCharacters.IsBlank(text[next])) next++;
        if (next < text.Length && TypedCharacters.Fold(text[next]) == ':') json.Append('"').Append(word).Append('"');
        else json.Append(word.ToLowerInvariant() is "true" or "false" or "null" ? word.ToLowerInvariant() : word);
        return end;
    }
}
