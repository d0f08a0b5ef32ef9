using System.Globalization;
using System.Text.RegularExpressions;
using RocketAspire.Operations;

namespace RocketAspire.Tool.Operations;

internal static partial class TimeText
{
    /// <summary>
    /// A time without a zone is local. mqadmin's forms work too: <c>now</c>, milliseconds, <c>2026-01-31#12:00:00:000</c>.
    /// </summary>
    public static DateTimeOffset Parse(string text, TimeProvider? clock = null)
    {
        const DateTimeStyles Local = DateTimeStyles.AssumeLocal;
        var culture = CultureInfo.InvariantCulture;
        var age = text == "now" ? TimeSpan.Zero : Durations.TryParse(text);
        if (age is not null) return (clock ?? TimeProvider.System).GetUtcNow() - age.Value;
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

    /// <summary>A date that begins with its year or names its month, or a time of today.</summary>
    [GeneratedRegex(@"^\s*(\d{4}[-/.]\d\d?[-/.]\d|\d\d?:\d\d)|[A-Za-z]{3}.*\d{4}")]
    private static partial Regex Unambiguous();
}
