using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>Compares messages. An event that carries the current time differs in each attempt, although it is the same event.</summary>
internal static partial class RowContent
{
    // Latin-1 keeps each byte of a binary body.
    public static string Of(OutboxRow row) => $"{row.Connection}\n{row.Topic}\n{row.Fingerprint}\n{Encoding.Latin1.GetString(row.Body)}";

    public static string WithoutTimes(OutboxRow row) => JsonTime().Replace(Of(row), "\"\"");

    /// <summary>Whether each time that differs was read from the clock between the two calls of Publish.</summary>
    public static bool HasNewTimes(OutboxRow earlier, OutboxRow later)
    {
        var (before, after) = (JsonTime().Matches(Of(earlier)), JsonTime().Matches(Of(later)));
        return earlier.Fingerprint == later.Fingerprint && before.Count == after.Count
            && before.Zip(after).All(times => times.First.Value == times.Second.Value || IsBetween(times.Second.Value.Trim('"')));

        bool IsBetween(string text) => DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var time)
            && time.ToUnixTimeMilliseconds() >= earlier.CreatedAtMs && time.ToUnixTimeMilliseconds() <= later.CreatedAtMs;
    }

    [GeneratedRegex("""["]\d{4}-\d\d-\d\dT[\d:.]{8,16}(Z|[+-]\d\d:\d\d)["]""")]
    private static partial Regex JsonTime();
}
