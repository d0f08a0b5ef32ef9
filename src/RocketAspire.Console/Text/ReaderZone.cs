using System.Globalization;
using TimeZoneConverter;

namespace RocketAspire.Console.Text;

/// <summary>
/// The time zone of the user's browser. All times of pages, forms and notices are in it, because operators reset offsets by them: a time in
/// another zone skips messages or repeats them.
/// </summary>
public sealed class ReaderZone(TimeZoneInfo zone, string name)
{
    public const string Cookie = "rocketaspire-zone";

    private const string Seconds = "yyyy-MM-dd HH:mm:ss";
    private const string Input = "yyyy-MM-dd'T'HH:mm:ss";

    /// <summary>As the browser calls it, such as <c>Asia/Shanghai</c>.</summary>
    public string Name => name;

    /// <summary>UTC, for readers whose browser hasn't told its zone yet.</summary>
    public static ReaderZone Utc { get; } = new(TimeZoneInfo.Utc, "UTC");

    /// <summary>Reads what first.js noted: the zone's name and its distance from UTC in minutes, <c>Asia/Shanghai 480</c>.</summary>
    public static ReaderZone Parse(string? cookie)
    {
        if (cookie?.Split(' ') is not [_, _] parts) return Utc;
        if (!int.TryParse(parts[1], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var minutes)) return Utc;
        if (minutes is < -14 * 60 or > 14 * 60 || parts[0].Length is 0 or > 64) return Utc;
        if (Find(parts[0]) is { } known) return known;
        // Small container images know no zones. Only times of the other half of the year are an hour off then.
        return new(TimeZoneInfo.CreateCustomTimeZone(parts[0], TimeSpan.FromMinutes(minutes), parts[0], parts[0]), parts[0]);
    }

    /// <summary>The zone with a name such as <c>Asia/Shanghai</c> or <c>China Standard Time</c>; null when it is unknown here.</summary>
    /// <remarks>.NET translates between these two kinds of names only with ICU, which the console doesn't load.</remarks>
    public static ReaderZone? Find(string name)
    {
        if (TimeZoneInfo.TryFindSystemTimeZoneById(name, out var zone)) return new(zone, name);
        var hasOtherName = TZConvert.TryIanaToWindows(name, out var other) || TZConvert.TryWindowsToIana(name, out other);
        return hasOtherName && TimeZoneInfo.TryFindSystemTimeZoneById(other!, out zone) ? new(zone, name) : null;
    }

    public DateTimeOffset Convert(DateTimeOffset time) => TimeZoneInfo.ConvertTime(time, zone);

    /// <summary>Formats a time; a dash when there is none.</summary>
    public string Show(DateTimeOffset time) => Show(time, Seconds);

    public string Show(long unixMs) => Show(FromUnix(unixMs));

    /// <summary>With milliseconds, for messages.</summary>
    public string ShowExactly(DateTimeOffset time) => Show(time, Seconds + ".fff");

    public string ShowExactly(long unixMs) => ShowExactly(FromUnix(unixMs));

    /// <summary>With the zone's name, for notices that are read elsewhere.</summary>
    public string ShowNamed(DateTimeOffset time) => $"{Show(time)} ({Name})";

    public string ToInput(DateTimeOffset? time) => time is { } given ? Convert(given).ToString(Input, CultureInfo.InvariantCulture) : "";

    /// <summary>Null when such a field is empty or holds no sensible time.</summary>
    public DateTimeOffset? FromInput(string? value)
    {
        if (!DateTime.TryParse(value, CultureInfo.InvariantCulture, DateTimeStyles.None, out var local)) return null;
        // A text that names a zone of its own isn't from such a field.
        if (local.Kind != DateTimeKind.Unspecified) return null;
        // The first day is the beginning of all messages.
        return local.Year is >= 1969 and < 9000 ? new DateTimeOffset(local, zone.GetUtcOffset(local)) : null;
    }

    /// <summary>Brokers may tell any number.</summary>
    private static DateTimeOffset FromUnix(long unixMs) =>
        DateTimeOffset.FromUnixTimeMilliseconds(Math.Clamp(unixMs, 0, 253_402_214_400_000));

    private string Show(DateTimeOffset time, string format) =>
        time.ToUnixTimeMilliseconds() <= 0 ? "–" : Convert(time).ToString(format, CultureInfo.InvariantCulture);
}
