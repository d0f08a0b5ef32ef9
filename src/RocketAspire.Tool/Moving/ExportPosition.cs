using System.Globalization;
using RocketAspire.Operations;
using RocketAspire.Platform;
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

    public static ExportPosition Parse(string text)
    {
        var parts = text.Split('+');
        if (parts is not [var head, _, ..] || head.Split(':') is not [var mark, var from, var to, var newest]) throw Wrong();
        var offsets = new Dictionary<string, long[]>();
        foreach (var part in parts[1..])
        {
            if (part.Split('=') is not [var broker, var ofQueues]) throw Wrong();
            offsets.TryAdd(broker, Array.ConvertAll(ofQueues.Split('.'), Number));
        }

        return new(mark, Number(from), Number(to), offsets) { Newest = Number(newest) };

        long Number(string digits) => long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
            : throw Wrong();

        FormatException Wrong() => new($"'{text}' is no position; copy it from the message of the interrupted command");
    }

    /// <summary>Stands for a topic's name, which may have signs that a shell reads.</summary>
    public static string MarkOf(string topic) => $"{JavaString.HashCode(topic):x8}";

    /// <summary>Moves behind a message that has reached its target.</summary>
    public void Pass(ExportedRecord read) =>
        (Offsets[read.Broker][read.Record.QueueId], Newest) = (read.Record.QueueOffset + 1, Math.Max(Newest, read.Record.StoreTimestamp));

    public string ToOption()
    {
        var queues = string.Concat(Offsets.Select(static one => $"+{one.Key}={string.Join('.', one.Value)}"));
        return "--continue " + Shell.Word(FormattableString.Invariant($"{Topic}:{From}:{To}:{Newest}{queues}"));
    }
}
