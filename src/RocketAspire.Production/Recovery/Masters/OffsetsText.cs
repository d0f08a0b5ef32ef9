using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using RocketAspire.Clusters.Doctor.Replication;

namespace RocketAspire.Production.Recovery.Masters;

/// <summary>Changes numbers in a broker's file of offsets, and keeps each other byte, because each release has other fields.</summary>
internal sealed partial class OffsetsText(byte[] file)
{
    private readonly string _text = Encoding.UTF8.GetString(file);

    /// <summary>The highest value of each key, which several tables of the file may have.</summary>
    public Dictionary<OffsetKey, long> Offsets =>
        Places().GroupBy(static one => one.Key).ToDictionary(static same => same.Key, static same => same.Max(one => Number(one.Digits)));

    /// <summary>The file with no offset above its limit.</summary>
    public byte[] Lower(IReadOnlyDictionary<OffsetKey, long> limits)
    {
        var result = new StringBuilder();
        var position = 0;
        foreach (var (key, digits) in Places())
        {
            var offset = Math.Min(Number(digits), limits.GetValueOrDefault(key, long.MaxValue));
            result.Append(_text, position, digits.Index - position).Append(CultureInfo.InvariantCulture, $"{offset}");
            position = digits.Index + digits.Length;
        }

        return Encoding.UTF8.GetBytes(result.Append(_text.AsSpan(position)).ToString());
    }

    private static long Number(Capture digits) => long.Parse(digits.ValueSpan, CultureInfo.InvariantCulture);

    private IEnumerable<(OffsetKey Key, Capture Digits)> Places()
    {
        foreach (var entry in Entry().Matches(_text).Select(static match => match.Groups))
        {
            var queues = entry["queue"].Captures.Select(Number).DefaultIfEmpty(0);
            foreach (var (queue, digits) in queues.Zip(entry["offset"].Captures))
                yield return (new(entry["group"].Value, entry["topic"].Value, (int)queue), digits);
        }
    }

    /// <summary><c>"Orders@Billing":{0:12,"1":7}</c>, or for the one queue of a Lite topic <c>"%LMQ%a@Billing":12</c>.</summary>
    [GeneratedRegex("""
        "(?<topic>[^"@]+)@(?<group>[^"]+)" \s*:\s*
        ( (?<offset>-?\d+) | \{ ( [\s,]* "?(?<queue>-?\d+)"? \s*:\s* (?<offset>-?\d+) )* )
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Entry();
}
