using System.Globalization;

namespace RocketAspire.Protocol.Bodies;

/// <summary>
/// A broker's time of day, from what it tells of itself (GET_BROKER_RUNTIME_INFO): when it started and how long ago that was.
/// </summary>
internal static class BrokerClock
{
    /// <param name="runtime">Has the second as <c>[ 0 days, 0 hours, 1 minutes, 2 seconds ]</c>.</param>
    /// <returns>Null when it doesn't tell both.</returns>
    public static DateTimeOffset? Of(IReadOnlyDictionary<string, string> runtime)
    {
        if (!runtime.TryGetValue("bootTimestamp", out var boot)
            || !long.TryParse(boot, NumberStyles.None, CultureInfo.InvariantCulture, out var bootMs)
            || !runtime.TryGetValue("runtime", out var text))
        {
            return null;
        }
        var parts = text.Trim('[', ']', ' ').Split(',', StringSplitOptions.TrimEntries);
        var numbers = new long[4];
        for (var i = 0; i < numbers.Length; i++)
        {
            if (
                i >= parts.Length
                || !long.TryParse(parts[i].Split(' ')[0], NumberStyles.None, CultureInfo.InvariantCulture, out numbers[i])
            )
            {
                return null;
            }
        }

        // Whole seconds: half of one is the best guess at the rest.
        var seconds = ((((((numbers[0] * 24) + numbers[1]) * 60) + numbers[2]) * 60) + numbers[3]) + 0.5;
        return DateTimeOffset.FromUnixTimeMilliseconds(bootMs) + TimeSpan.FromSeconds(seconds);
    }
}
