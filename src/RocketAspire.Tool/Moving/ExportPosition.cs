using System.Globalization;
using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Tool.Moving;

/// <summary>Where an export continues: <c>TOPIC:FROM:TO:NEWEST+broker-a=5.0.7+broker-b=3.1.2</c>.</summary>
/// <param name="Topic">See <see cref="MarkOf"/>.</param>
/// <param name="From">Earliest store time in Unix milliseconds. It is part of the position, because <c>--from 30m</c> moves.</param>
/// <param name="To">Latest store time; 0: none.</param>
/// <param name="Offsets">The next offset of each queue, by the names of the broker groups.</param>
internal sealed record ExportPosition(string Topic, long From, long To, IReadOnlyDictionary<string, long[]> Offsets)
{
    /// <summary>No message before the offsets was stored later. A newer one shows that the topic was created again.</summary>
    public long Newest { get; set; }

    /// <summary>Version 0.1.0 read queue by queue, and printed the queue and offset at which it stopped.</summary>
    public (string Broker, int Queue, long Offset)? Stop { get; init; }

    /// <exception cref="FormatException">The text is no position.</exception>
    public static ExportPosition Parse(string text)
    {
        var parts = text.Split('+');
        if (parts is [var head, _, ..] && head.Split(':') is [var mark, var first, var last, var newest])
        {
            var brokers = parts[1..].Select(one => one.Split('=') is [var broker, var offsets] ? (broker, offsets) : throw Wrong());
            return new(mark, Number(first), Number(last), brokers.DistinctBy(static one => one.broker)
                .ToDictionary(static one => one.broker, one => Array.ConvertAll(one.offsets.Split('.'), Number)))
            {
                Newest = Number(newest),
            };
        }

        return text.Split(':') is [var topic, .. { Length: > 0 } name, var queue, var offset, var from, var to]
            ? new(topic, Number(from), Number(to), new Dictionary<string, long[]>())
            {
                Newest = long.MaxValue,
                Stop = (string.Join(':', name), (int)Math.Min(Number(queue), int.MaxValue), Number(offset)),
            }
            : throw Wrong();

        long Number(string digits) => long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
            : throw Wrong();

        FormatException Wrong() => new($"'{text}' is no position; copy it from the message of the interrupted command");
    }

    /// <summary>Stands for a topic's name, which may have signs that a shell reads.</summary>
    public static string MarkOf(string topic) => $"{JavaString.HashCode(topic):x8}";

    /// <summary>Moves behind a message that has reached its target.</summary>
    public void Pass(ExportedRecord read) =>
        (Offsets[read.Broker][read.Record.QueueId], Newest) = (read.Record.QueueOffset + 1, Math.Max(Newest, read.Record.StoreTimestamp));

    public string ToOption() => FormattableString.Invariant($"--continue {Topic}:{From}:{To}:{Newest}")
        + string.Concat(Offsets.Select(static one => $"+{one.Key}={string.Join('.', one.Value)}"));
}
