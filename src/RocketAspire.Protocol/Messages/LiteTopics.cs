namespace RocketAspire.Protocol.Messages;

/// <summary>Names of lite topics: light topics inside a parent topic, since 5.5.</summary>
/// <remarks>
/// Source: https://github.com/apache/rocketmq/blob/develop/common/src/main/java/org/apache/rocketmq/common/lite/LiteUtil.java
/// </remarks>
internal static class LiteTopics
{
    public const int MaxLength = 64;

    private const string Prefix = "%LMQ%$";
    private const char Separator = '$';

    /// <summary>By this name consumer groups have progress in the lite topic, and tools and clients know its queue.</summary>
    public static string Queue(string parent, string lite) => $"{Prefix}{parent}{Separator}{lite}";

    public static bool IsQueue(string name) => name.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Takes a queue's name apart; false when it is none.</summary>
    public static bool TrySplit(string name, out string parent, out string lite)
    {
        (parent, lite) = ("", "");
        if (!IsQueue(name)) return false;
        var at = name.IndexOf(Separator, Prefix.Length);
        if (at <= Prefix.Length || at == name.Length - 1) return false;
        (parent, lite) = (name[Prefix.Length..at], name[(at + 1)..]);
        return true;
    }

    public static string? WhyInvalid(string lite) =>
        string.IsNullOrWhiteSpace(lite) ? "the name of a lite topic is missing"
        : lite.Length > MaxLength ? $"the lite topic {lite} has more than {MaxLength} characters"
        : !lite.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_')
            ? $"the lite topic {lite} has other characters than letters, digits, - and _"
        : null;
}
