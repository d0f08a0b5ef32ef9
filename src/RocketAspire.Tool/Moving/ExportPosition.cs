using System.Globalization;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Tool.Moving;

/// <summary>Where an export continues. It reads queues in the order of their brokers' names and their numbers.</summary>
/// <param name="Topic">See <see cref="MarkOf"/>.</param>
/// <param name="From">Earliest store time in Unix milliseconds. It is part of the position, because <c>--from 30m</c> moves.</param>
/// <param name="To">Latest store time; 0: none.</param>
internal sealed record ExportPosition(string Topic, string Broker, int Queue, long Offset, long From, long To)
{
    /// <exception cref="FormatException">The text is no position.</exception>
    public static ExportPosition Parse(string text) =>
        text.Split(':') is [var topic, .. var name, var queue, var offset, var from, var to] && name.Length > 0
        && Number(queue) is { } id and <= int.MaxValue && Number(offset) is { } at && Number(from) is { } first && Number(to) is { } last
            ? new(topic, string.Join(':', name), (int)id, at, first, last)
            : throw new FormatException($"'{text}' is no position; copy it from the message of the interrupted command");

    /// <summary>Stands for a topic's name, which may have signs that a shell reads.</summary>
    public static string MarkOf(string topic) => $"{JavaString.HashCode(topic):x8}";

    public string ToOption() => FormattableString.Invariant($"--continue {Topic}:{Broker}:{Queue}:{Offset}:{From}:{To}");

    private static long? Number(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
