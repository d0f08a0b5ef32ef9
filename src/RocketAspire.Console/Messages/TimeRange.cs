using System.Globalization;

namespace RocketAspire.Console.Messages;

/// <param name="Choice">The last 1, 24 or 72 hours; or all, or custom.</param>
/// <param name="Begin">Only with custom.</param>
/// <param name="End">Only with custom.</param>
public sealed record TimeRange(string Choice, DateTimeOffset? Begin, DateTimeOffset? End)
{
    public static readonly TimeRange Day = new("24", null, null);

    /// <param name="from">Unix milliseconds. With <paramref name="from"/> or <paramref name="to"/> the range is custom.</param>
    /// <param name="to">Unix milliseconds.</param>
    /// <param name="otherwise">The result without a valid parameter.</param>
    public static TimeRange Parse(string? hours, string? from, string? to, TimeRange otherwise)
    {
        if (Time(from) is { } begin) return new("custom", begin, Time(to));
        if (Time(to) is { } end) return new("custom", null, end);
        return hours is "1" or "24" or "72" or "all" or "custom" ? new(hours, null, null) : otherwise;
    }

    public bool IsReversed => Begin > End;

    /// <summary>Returns the bounds of the range. Only a custom one has an end, so that the others include what arrives later.</summary>
    public (DateTimeOffset? From, DateTimeOffset? To) At(DateTimeOffset now) => Choice switch
    {
        "custom" => (Begin, End),
        "all" => (null, null),
        _ => (now.AddHours(-int.Parse(Choice, CultureInfo.InvariantCulture)), null),
    };

    public string ToQuery() =>
        Choice == "custom"
            ? string.Create(
                CultureInfo.InvariantCulture, $"hours=custom&from={Begin?.ToUnixTimeMilliseconds()}&to={End?.ToUnixTimeMilliseconds()}")
            : $"hours={Choice}";

    private static DateTimeOffset? Time(string? text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var ms) && ms is > 0 and < 253_402_214_400_000
            ? DateTimeOffset.FromUnixTimeMilliseconds(ms)
            : null;
}
