using System.Globalization;

namespace RocketAspire.Operations.Lag;

internal static class Figures
{
    public static string Count(long? value) => value is { } number ? number.ToString("#,0", CultureInfo.InvariantCulture) : "–";

    public static string Rate(double value) => value switch
    {
        >= 100_000 => (value / 1000).ToString("#,0", CultureInfo.InvariantCulture) + " k",
        >= 100 => value.ToString("#,0", CultureInfo.InvariantCulture),
        _ => value.ToString("0.#", CultureInfo.InvariantCulture),
    };

    /// <summary>Formats a duration in its two largest units: 7 ms, 1.3 s, 2 min 5 s, 3 h 20 min.</summary>
    public static string Span(TimeSpan span) =>
        span switch
        {
            { TotalMilliseconds: < 1000 } => span.TotalMilliseconds.ToString("0", CultureInfo.InvariantCulture) + " ms",
            { TotalSeconds: < 60 } => span.TotalSeconds.ToString("0.#", CultureInfo.InvariantCulture) + " s",
            { TotalMinutes: < 60 } => TwoUnits((int)span.TotalMinutes, "min", span.Seconds, "s"),
            { TotalHours: < 24 } => TwoUnits((int)span.TotalHours, "h", span.Minutes, "min"),
            _ => TwoUnits((int)span.TotalDays, "d", span.Hours, "h"),
        };

    private static string TwoUnits(int large, string largeUnit, int small, string smallUnit) =>
        string.Create(CultureInfo.InvariantCulture, $"{large} {largeUnit}{(small > 0 ? $" {small} {smallUnit}" : "")}");
}
