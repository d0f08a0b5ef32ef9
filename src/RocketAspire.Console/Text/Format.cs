using System.Globalization;
using System.Text.RegularExpressions;
using RocketAspire.Operations.Lag;

namespace RocketAspire.Console.Text;

public static partial class Format
{
    public static string Count(long? value) => Figures.Count(value);

    /// <summary>Formats a count to which a part of the cluster may be missing: as a lower limit, and 0 as unknown.</summary>
    public static string Count(long? value, bool isPartial) => !isPartial ? Count(value) : value > 0 ? "≥ " + Count(value) : "?";

    public static string Rate(double? value) => value is { } rate ? Figures.Rate(rate) : "–";

    /// <summary>Formats a rate to which a part of the cluster may be missing: as a lower limit, and 0 as unknown.</summary>
    public static string Rate(double? value, bool isPartial) => !isPartial ? Rate(value) : value > 0 ? "≥ " + Rate(value) : "?";

    public static string Bytes(long? value)
    {
        if (value is not { } bytes) return "–";
        if (bytes < 1024) return bytes.ToString(CultureInfo.InvariantCulture) + " B";
        var exponent = Math.Min(6, (int)Math.Log(bytes, 1024));
        return (bytes / Math.Pow(1024, exponent)).ToString("0.#", CultureInfo.InvariantCulture) + " " + "KMGTPE"[exponent - 1] + "iB";
    }

    public static string Span(TimeSpan span) => Figures.Span(span);

    /// <summary>Formats how long a message has waited, in whole seconds and like a count that may be partial.</summary>
    public static string Delay(TimeSpan? delay, bool isPartial) =>
        delay is { TotalSeconds: >= 1 and var seconds } ? (isPartial ? "≥ " : "") + Span(TimeSpan.FromSeconds((long)seconds))
        : Count(delay is null ? null : 0, isPartial);

    /// <summary>Writes the characters that change the direction of text as codes, because they would show a key in another order.</summary>
    public static string Visible(string text) => DirectionControl().Replace(text, static found => $"\\u{(int)found.Value[0]:X4}");

    public static string Percent(double? value) =>
        value is { } ratio ? (ratio * 100).ToString("0", CultureInfo.InvariantCulture) + " %" : "–";

    /// <summary>
    /// Converts a number of Apache's enumeration MQVersion to a release. 4.0.0 has the number 213; each release takes two numbers, and
    /// each minor version has ten releases.
    /// </summary>
    public static string Release(int version)
    {
        const int first = 213;
        if (version < first) return version.ToString(CultureInfo.InvariantCulture);
        // The number before that of a release means its snapshot.
        var release = (version - first + 1) / 2;
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{4 + (release / 100)}.{release / 10 % 10}.{release % 10}{((version - first) % 2 == 0 ? "" : "-SNAPSHOT")}"
        );
    }

    [GeneratedRegex(@"[\u202A-\u202E\u2066-\u2069]")]
    private static partial Regex DirectionControl();
}
