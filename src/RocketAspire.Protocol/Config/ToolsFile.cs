using System.Text;
using RocketAspire.Protocol.Input;

namespace RocketAspire.Protocol.Config;

/// <summary><c>conf/tools.yml</c>: the account that mqadmin, and here a broker towards its master, signs with.</summary>
/// <remarks>Source: https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/distribution/conf/tools.yml</remarks>
internal static class ToolsFile
{
    public const string Name = "tools.yml";

    /// <summary>Larger files are refused. The file has two lines.</summary>
    public const int MaxBytes = 64 * 1024;

    private const string Form = "write the two lines accessKey: NAME and secretKey: SECRET";

    /// <summary>The account in a file's text; null when it names none, or only half of one.</summary>
    public static AclCredentials? Parse(string text) => Parse(text, out _, out _);

    /// <summary>The account in a file; null when the file names none.</summary>
    /// <param name="problem">Why a file with half an account, or in another form, can't be used; one line without the secret.</param>
    public static AclCredentials? Read(ReadOnlySpan<byte> content, out string? problem)
    {
        problem = null;
        var written = WrittenText.Decode(content);
        var account = Parse(written.Text, out var accessKey, out var secretKey);
        if (written.DoubtfulLine() is { } line) problem = $"line {line}: {WrittenText.NotUtf8}";
        else if (account is null && accessKey is not null) problem = $"secretKey is missing; {Form}";
        else if (account is null && secretKey is not null) problem = $"accessKey is missing; {Form}";
        return problem is null ? account : null;
    }

    private static AclCredentials? Parse(string text, out string? accessKey, out string? secretKey)
    {
        accessKey = secretKey = null;
        foreach (var line in text.AsSpan().EnumerateLines())
        {
            var at = line.IndexOfAny(":：=＝");
            if (at < 0) continue;
            var key = TypedCharacters.Fold(line[..at].ToString()).Trim(' ', '\t', '"', '\'', '-');
            if (key.Equals("accessKey", StringComparison.OrdinalIgnoreCase)) accessKey = Scalar(line[(at + 1)..]);
            else if (key.Equals("secretKey", StringComparison.OrdinalIgnoreCase)) secretKey = Scalar(line[(at + 1)..]);
        }

        return string.IsNullOrWhiteSpace(accessKey) || string.IsNullOrWhiteSpace(secretKey)
            ? null
            : new AclCredentials(accessKey, secretKey);
    }

    /// <summary>A value of YAML in one line; quotes that a word processor made count as plain ones.</summary>
    private static string? Scalar(ReadOnlySpan<char> raw)
    {
        var text = TypedCharacters.Trim(raw.ToString());
        if (text.Length > 1 && TypedCharacters.Fold(text[0]) is var quote && quote is '"' or '\'')
        {
            if (Quoted(text, quote) is { } value) return value;
        }

        var comment = text.IndexOf(" #", StringComparison.Ordinal);
        var plain = text.StartsWith('#') ? "" : comment < 0 ? text : text[..comment].TrimEnd();
        return plain.Length == 0 ? null : plain;
    }

    /// <summary>Null when the quote isn't closed.</summary>
    private static string? Quoted(string text, char quote)
    {
        var value = new StringBuilder();
        for (var i = 1; i < text.Length; i++)
        {
            var isQuote = TypedCharacters.Fold(text[i]) == quote && (text[i] == quote || text[0] != quote);
            if (isQuote && quote == '\'' && i + 1 < text.Length && text[i + 1] == '\'') i++;
            else if (isQuote) return value.ToString();
            else if (text[i] == '\\' && quote == '"' && i + 1 < text.Length && text[i + 1] is '"' or '\\') i++;
            value.Append(text[i]);
        }

        return null;
    }
}
