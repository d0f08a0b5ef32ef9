using System.Globalization;
using System.Text.RegularExpressions;

namespace RocketAspire.Tool.Operations;

/// <summary>Reads times as people write them.</summary>
internal static partial class TimeText
{
    /// <summary>
    /// A time without a zone is local. mqadmin's forms work too: <c>now</c>, milliseconds, <c>2026-01-31#12:00:00:000</c>.
    /// </summary>
    /// <exception cref="FormatException">The text is neither a time nor a duration.</exception>
    public static DateTimeOffset Parse(string text, TimeProvider? clock = null)
    {
        const DateTimeStyles Local = DateTimeStyles.AssumeLocal;
        var culture = CultureInfo.InvariantCulture;
        if ((text == "now" ? TimeSpan.Zero : TryDuration(text)) is { } ago) return (clock ?? TimeProvider.System).GetUtcNow() - ago;
        if (text.Length == 13 && long.TryParse(text, NumberStyles.None, culture, out var ms))
            return DateTimeOffset.FromUnixTimeMilliseconds(ms);
        if (DateTimeOffset.TryParseExact(text, "yyyy-MM-dd#HH:mm:ss:fff", culture, Local, out var time)) return time;
        // .NET also reads 1.5 as a date, and guesses the order of day and month in 1/5/2026.
        return Unambiguous().IsMatch(text) && DateTimeOffset.TryParse(text, culture, Local, out time)
            ? time
            : throw new FormatException($"'{text}' is no time; write 2026-01-31T12:00, or how long ago, such as 30m, 2h or 7d");
    }

    /// <exception cref="ToolException">No message can lie in this range.</exception>
    public static void CheckRange(DateTimeOffset? from, DateTimeOffset? to)
    {
        if (from > to) throw ToolException.WrongArgument("--from lies after --to");
        if (from == to && to is { TimeOfDay.Ticks: 0 } day)
        {
            var next = day.AddDays(1).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
            throw ToolException.WrongArgument(
                $"a date means the midnight at its start, so --from and --to are the same moment; for the whole day, give --to {next}");
        }
    }

    /// <summary>Reads a whole number with a unit: <c>ms</c>, <c>s</c>, <c>m</c>, <c>h</c> or <c>d</c>.</summary>
    public static TimeSpan? TryDuration(string text)
    {
        const int Longest = 100_000;
        var digits = text.AsSpan().IndexOfAnyExceptInRange('0', '9');
        if (digits < 1 || !int.TryParse(text.AsSpan(0, digits), CultureInfo.InvariantCulture, out var number) || number > Longest)
            return null;
        return text[digits..] switch
        {
            "ms" => TimeSpan.FromMilliseconds(number),
            "s" => TimeSpan.FromSeconds(number),
            "m" => TimeSpan.FromMinutes(number),
            "h" => TimeSpan.FromHours(number),
            "d" => TimeSpan.FromDays(number),
            _ => null,
        };
    }

    /// <summary>A date that begins with its year or names its month, or a time of today.</summary>
    [GeneratedRegex(@"^\s*(\d{4}[-/.]\d\d?[-/.]\d|\d\d?:\d\d)|[A-Za-z]{3}.*\d{4}")]
    private static partial Regex Unambiguous();
}
