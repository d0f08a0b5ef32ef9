using System.Text;

namespace RocketAspire.Protocol.Input;

/// <summary>Addresses as people paste them, from wherever they stood.</summary>
internal static class AddressText
{
    /// <summary>Longer lists are refused. A thousand addresses have some 20 KB.</summary>
    public const int MaxLength = 64 * 1024;

    /// <summary>
    /// The same in ASCII, without quotes, blanks and invisible characters, and with semicolons where only blanks or line ends part
    /// the addresses. What isn't an address stays what it is, for the message.
    /// </summary>
    public static string Clean(string text)
    {
        if (text.Length > MaxLength) return text;
        var clean = new StringBuilder(text.Length);
        var isBehindBlank = false;
        foreach (var c in TypedCharacters.Fold(text))
        {
            if (c is '"' or '\'') continue;
            if (char.IsWhiteSpace(c))
            {
                isBehindBlank = true;
                continue;
            }

            if (isBehindBlank && clean.Length > 0 && !IsSign(c) && !IsSign(clean[^1])) clean.Append(';');
            isBehindBlank = false;
            clean.Append(c);
        }

        return clean.ToString();
    }

    private static bool IsSign(char c) => c is ';' or ',' or ':' or '=' or '-';
}
