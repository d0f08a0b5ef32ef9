using System.Globalization;

namespace RocketAspire.Operations;

/// <summary>Durations such as <c>30s</c> or <c>1.5h</c>. RocketMQ writes its delay levels with the same units.</summary>
internal static class Durations
{
    /// <summary>Today's date stays valid when this is added or subtracted.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromDays(100_000);

    // From the longest to the shortest.
    private static readonly (string Name, TimeSpan Length)[] Units =
    [
        ("d", TimeSpan.FromDays(1)),
        ("h", TimeSpan.FromHours(1)),
        ("m", TimeSpan.FromMinutes(1)),
        ("s", TimeSpan.FromSeconds(1)),
        ("ms", TimeSpan.FromMilliseconds(1)),
    ];

    /// <summary>Null when the text is no number with a unit.</summary>
    public static TimeSpan? TryParse(string text)
    {
        const NumberStyles Style = NumberStyles.AllowDecimalPoint | NumberStyles.AllowTrailingWhite;
        var digits = text.TrimEnd('d', 'h', 'm', 's');
        var unit = Array.Find(Units, one => one.Name == text[digits.Length..]);
        if (unit.Name is null || !decimal.TryParse(digits, Style, CultureInfo.InvariantCulture, out var number)) return null;
        return number <= Longest.Ticks / unit.Length.Ticks ? TimeSpan.FromTicks((long)(number * unit.Length.Ticks)) : null;
    }

    /// <summary>In the largest unit of which it is a multiple: <c>200ms</c>, <c>90s</c>, <c>1h</c>.</summary>
    public static string Format(TimeSpan duration)
    {
        var unit = Units.FirstOrDefault(one => duration.Ticks % one.Length.Ticks == 0, Units[^1]);
        return string.Create(CultureInfo.InvariantCulture, $"{duration / unit.Length}{unit.Name}");
    }
}
