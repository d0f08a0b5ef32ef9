using System.Text;
using RocketAspire.Protocol.Input;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Messages;

internal static class NameAdvice
{
    public static string? WhyInvalidTopic(string? topic) => WithAdvice(TopicNames.WhyInvalidTopic, topic);

    public static string? WhyInvalidGroup(string? group) => WithAdvice(TopicNames.WhyInvalidGroup, group);

    private static string? WithAdvice(Func<string?, string?> whyInvalid, string? name)
    {
        if (whyInvalid(name) is not { } reason) return null;
        var works = Nearest(name ?? "") is { } nearest && whyInvalid(nearest) is null && !TopicNames.IsSystem(nearest) ? nearest : null;
        return works is null ? reason : $"{reason.TrimEnd('.')}. '{name}' could be called '{works}'.";
    }

    /// <summary>Replaces invalid characters. Null: the result would not resemble the original name.</summary>
    private static string? Nearest(string name)
    {
        var result = new StringBuilder(name.Length);
        var (kept, lost) = (0, 0);
        foreach (var typed in name.Trim())
        {
            var sign = TypedCharacters.Fold(typed);
            if (char.IsAsciiLetterOrDigit(sign)) kept++;
            else if (char.IsLetterOrDigit(sign)) lost++;
            if (char.IsAsciiLetterOrDigit(sign) || sign is '%' or '-' or '_' or '|') result.Append(sign);
            else if (result.Length > 0 && result[^1] != '_') result.Append('_');
        }

        return kept > lost ? result.ToString().TrimEnd('_') : null;
    }
}
